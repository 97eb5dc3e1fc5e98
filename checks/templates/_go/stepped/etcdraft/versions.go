package etcdraft

// Up to version 3.6 the library's fields and arguments hold values, and since 3.7 pointers. These
// functions accept both.

// deref returns the T in a field of the type T or *T. A nil pointer counts as an empty T.
func deref[T, Field any](field *Field) *T {
	if value, ok := any(field).(*T); ok {
		return value
	}
	if pointer := *any(field).(**T); pointer != nil {
		return pointer
	}
	return new(T)
}

func get[T, Field any](field *Field) T {
	return *deref[T](field)
}

// set stores a T in a field of the type T or *T.
func set[Field, T any](field *Field, value *T) {
	if pointer, ok := any(field).(**T); ok {
		*pointer = value
	} else {
		*any(field).(*T) = *value
	}
}

// as converts a *T to the type T or *T.
func as[Target, T any](value *T) (target Target) {
	set(&target, value)
	return target
}

// pass calls a function that takes a T or a *T.
func pass[Argument, T any](function func(Argument) error, value *T) error {
	return function(as[Argument](value))
}
