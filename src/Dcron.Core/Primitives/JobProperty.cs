using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;

namespace Dcron.Core.Primitives;

/// <summary>A settable property of a job's records: a field, or a part that has fields of its own, such as the work or the retry policy.</summary>
internal sealed class JobProperty(PropertyInfo property)
{
    private static readonly JobFieldAttribute Unclassified = new(Secrecy.Secret, OnEdit.Rearm);

    private readonly JobFieldAttribute? declared = property.GetCustomAttribute<JobFieldAttribute>();
    private readonly object? zero = property.PropertyType.IsValueType ? Activator.CreateInstance(property.PropertyType) : null;
    private Func<object, object?>? getter;

    public string Name { get; } = JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    /// <summary>The type of the part, or of each part in a list; null for a field.</summary>
    public Type? PartType { get; } = AsPart(property.PropertyType);

    public JobFieldAttribute Traits => declared ?? Unclassified;

    public static IEnumerable<JobProperty> Of(Type type) =>
        type.GetProperties().Where(one => one.SetMethod is { IsPublic: true }).Select(one => new JobProperty(one));

    public object? ValueIn(object owner) => (getter ??= CreateGetter())(owner);

    /// <summary>An unclassified field always counts as set: nothing says which of its values is harmless.</summary>
    public bool IsSetIn(object owner) =>
        declared is null || (ValueIn(owner) is { } value and not ("" or ICollection { Count: 0 }) && !value.Equals(zero));

    /// <summary>A copy of the record with this value, as <c>with</c> makes it.</summary>
    public object With(object owner, object? value)
    {
        var copy = owner.GetType().GetMethod("<Clone>$")!.Invoke(owner, null)!;
        property.SetValue(copy, value);
        return copy;
    }

    private static Type? AsPart(Type type)
    {
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>)) type = type.GenericTypeArguments[0];
        return type.IsDefined(typeof(JobPartAttribute)) ? type : null;
    }

    // Planning reads fields for each fire, so reflection only creates the delegate.
    private Func<object, object?> CreateGetter() =>
        new Func<MethodInfo, Func<object, object?>>(Getter<object, object>).Method.GetGenericMethodDefinition()
            .MakeGenericMethod(property.DeclaringType!, property.PropertyType)
            .CreateDelegate<Func<MethodInfo, Func<object, object?>>>()(property.GetMethod!);

    private static Func<object, object?> Getter<TOwner, TValue>(MethodInfo method)
    {
        var get = method.CreateDelegate<Func<TOwner, TValue>>();
        return owner => get((TOwner)owner);
    }
}
