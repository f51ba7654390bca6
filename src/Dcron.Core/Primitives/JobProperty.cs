using System.Collections;
using System.Reflection;
using System.Text.Json;

namespace Dcron.Core.Primitives;

/// <summary>
/// A settable property of a job's records: a field, or a part that has fields of its own, such as the work or the retry
/// policy.
/// </summary>
internal sealed class JobProperty(PropertyInfo property)
{
    private static readonly JobFieldAttribute Unclassified = new(Secrecy.Secret, OnEdit.Rearm);

    private readonly JobFieldAttribute? declared = property.GetCustomAttribute<JobFieldAttribute>();
    private readonly object? zero = property.PropertyType.IsValueType
        ? Activator.CreateInstance(property.PropertyType)
        : null;
    private Accessor? accessor;

    public string Name { get; } = JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    /// <summary>The type of the part, or of each part in a list; null for a field.</summary>
    public Type? PartType { get; } = AsPart(property.PropertyType);

    public JobFieldAttribute Traits => declared ?? Unclassified;

    public static IEnumerable<JobProperty> ForType(Type type) =>
        type.GetProperties().Where(one => one.SetMethod is { IsPublic: true }).Select(one => new JobProperty(one));

    public object? ValueIn(object owner) => (accessor ??= CreateAccessor()).ValueIn(owner);

    /// <summary>
    /// Whether the values are equal by their own <c>Equals</c>, which for a collection compares references.
    /// </summary>
    public bool IsEqualIn(object one, object other) => (accessor ??= CreateAccessor()).IsEqualIn(one, other);

    /// <summary>
    /// An unclassified field always counts as set, because it is unknown which of its values are safe.
    /// </summary>
    public bool IsSetIn(object owner) =>
        declared is null
        || (ValueIn(owner) is { } value and not ("" or ICollection { Count: 0 }) && !value.Equals(zero));

    /// <summary>Copies the record with a new value, like a <c>with</c> expression.</summary>
    public object With(object owner, object? value)
    {
        var copy = owner.GetType().GetMethod("<Clone>$")!.Invoke(owner, null)!;
        property.SetValue(copy, value);
        return copy;
    }

    private static Type? AsPart(Type type)
    {
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
            type = type.GenericTypeArguments[0];
        return type.IsDefined(typeof(JobPartAttribute)) ? type : null;
    }

    // Planning reads fields for every due time, so reflection is used only once, to create the accessor.
    private Accessor CreateAccessor() =>
        (Accessor)
            Activator.CreateInstance(
                typeof(Accessor<,>).MakeGenericType(property.DeclaringType!, property.PropertyType),
                property.GetMethod
            )!;

    private abstract class Accessor
    {
        public abstract object? ValueIn(object owner);

        public abstract bool IsEqualIn(object one, object other);
    }

    private sealed class Accessor<TOwner, TValue>(MethodInfo getter) : Accessor
    {
        private readonly Func<TOwner, TValue> get = getter.CreateDelegate<Func<TOwner, TValue>>();

        public override object? ValueIn(object owner) => get((TOwner)owner);

        public override bool IsEqualIn(object one, object other) =>
            EqualityComparer<TValue>.Default.Equals(get((TOwner)one), get((TOwner)other));
    }
}
