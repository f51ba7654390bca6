using System.Collections;
using System.Reflection;

namespace Dcron.Core.Primitives;

/// <summary>A settable property of a job's records: a field, or a part that has fields of its own, such as the work or
/// the retry policy.</summary>
internal sealed class JobProperty(PropertyInfo property)
{
    private static readonly JobFieldAttribute UnclassifiedTraits = new(Secrecy.Secret, OnEdit.Rearm);

    private readonly JobFieldAttribute? declaredTraits = property.GetCustomAttribute<JobFieldAttribute>();
    private readonly object? defaultValue = property.PropertyType.IsValueType
        ? Activator.CreateInstance(property.PropertyType)
        : null;
    private Accessor? accessor;

    public string Name { get; } = JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    /// <summary>The type of the part, or of each part in a list; null for a field.</summary>
    public Type? NestedObjectType { get; } = GetNestedObjectType(property.PropertyType);

    public JobFieldAttribute Traits => declaredTraits ?? UnclassifiedTraits;

    public static IEnumerable<JobProperty> ForType(Type type) =>
        type.GetProperties().Where(one => one.SetMethod is { IsPublic: true }).Select(one => new JobProperty(one));

    public object? GetValue(object owner) => (accessor ??= CreateAccessor()).GetValue(owner);

    /// <summary>Whether the values are equal by their own <c>Equals</c>: by reference for a collection.</summary>
    public bool HasEqualValueIn(object one, object other) =>
        (accessor ??= CreateAccessor()).HasEqualValueIn(one, other);

    /// <summary>An unclassified field always counts as set, because its safe values are unknown.</summary>
    public bool IsSetIn(object owner) =>
        declaredTraits is null
        || (GetValue(owner) is { } value and not ("" or ICollection { Count: 0 }) && !value.Equals(defaultValue));

    /// <summary>Copies the record with a new value, like a <c>with</c> expression.</summary>
    public object CopyWithValue(object owner, object? value)
    {
        var copy = owner.GetType().GetMethod("<Clone>$")!.Invoke(owner, null)!;
        property.SetValue(copy, value);
        return copy;
    }

    private static Type? GetNestedObjectType(Type type)
    {
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
            type = type.GenericTypeArguments[0];
        return type.IsDefined(typeof(JobPartAttribute)) ? type : null;
    }

    // Planning reads fields for every due time, so reflection is used only once, to create the accessor.
    private Accessor CreateAccessor()
    {
        var type = typeof(Accessor<,>).MakeGenericType(property.DeclaringType!, property.PropertyType);
        return (Accessor)Activator.CreateInstance(type, property.GetMethod)!;
    }

    private abstract class Accessor
    {
        public abstract object? GetValue(object owner);

        public abstract bool HasEqualValueIn(object one, object other);
    }

    private sealed class Accessor<TOwner, TValue>(MethodInfo getter) : Accessor
    {
        private readonly Func<TOwner, TValue> getValue = getter.CreateDelegate<Func<TOwner, TValue>>();

        public override object? GetValue(object owner) => getValue((TOwner)owner);

        public override bool HasEqualValueIn(object one, object other) =>
            EqualityComparer<TValue>.Default.Equals(getValue((TOwner)one), getValue((TOwner)other));
    }
}
