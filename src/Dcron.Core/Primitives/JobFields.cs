using System.Collections;
using System.Collections.Concurrent;

namespace Dcron.Core.Primitives;

/// <summary>A set of the fields of a job and its parts, selected by a trait of <see cref="JobFieldAttribute"/>, such as
/// all secret fields. The attributes of a type are read once, when the type is first used.</summary>
public sealed class JobFields
{
    public static readonly JobFields All = new(_ => true);
    public static readonly JobFields Secret = new(field => field.Secrecy == Secrecy.Secret);
    public static readonly JobFields RearmingOnEdit = new(field => field.OnEdit == OnEdit.Rearm);
    public static readonly JobFields AffectingWhatRuns = new(field => field.AffectsWhatRuns);
    public static readonly JobFields UnsupportedByFastPath = new(field => !field.SupportsFastPath);
    public static readonly JobFields RequiringStorageFormat3 = new(field => field.MinStorageFormat == 3);
    public static readonly JobFields RequiringStorageFormat5 = new(field => field.MinStorageFormat == 5);

    private readonly ConcurrentDictionary<Type, JobProperty[]> propertiesByType = new();
    private readonly Func<JobFieldAttribute, bool> fieldFilter;

    private JobFields(Func<JobFieldAttribute, bool> includes) => fieldFilter = includes;

    /// <summary>Whether two jobs or parts are equal in these fields. Collections are compared by content.</summary>
    public bool AreEqual(object? one, object? other)
    {
        if (ReferenceEquals(one, other))
            return true;
        if (one is null || one.GetType() != other?.GetType())
            return false;
        if (one is IList parts)
            return AreAllEqual(parts, (IList)other);
        foreach (var property in GetProperties(one.GetType()))
        {
            if (property.NestedObjectType is null && property.HasEqualValueIn(one, other))
                continue;
            var a = property.GetValue(one);
            var b = property.GetValue(other);
            if (!(property.NestedObjectType is null ? HaveEqualContent(a, b) : AreEqual(a, b)))
                return false;
        }

        return true;
    }

    /// <summary>The path of the first of these fields that is not false, zero or empty, such as <c>target.place</c>.
    /// Null if there is none.</summary>
    public string? FindFirstSetField(object? part)
    {
        if (part is null)
            return null;
        if (part is IList parts)
            return EnumerateItems(parts).Select(FindFirstSetField).FirstOrDefault(path => path is not null);
        foreach (var property in GetProperties(part.GetType()))
        {
            if (property.NestedObjectType is null && property.IsSetIn(part))
                return property.Name;
            if (property.NestedObjectType is not null && FindFirstSetField(property.GetValue(part)) is { } path)
                return $"{property.Name}.{path}";
        }

        return null;
    }

    /// <summary>Each text in these fields, except in lists, with a path such as <c>work.environment.HOME</c>.</summary>
    public IEnumerable<(string Path, string Text)> GetTextValues(object part, string prefix = "") =>
        GetProperties(part.GetType())
            .SelectMany(property =>
                property.GetValue(part) switch
                {
                    string text => [(prefix + property.Name, text)],
                    ImmutableSortedDictionary<string, string> map => map.Select(entry =>
                        ($"{prefix}{property.Name}.{entry.Key}", entry.Value)
                    ),
                    { } nested and not IList when property.NestedObjectType is not null => GetTextValues(
                        nested,
                        $"{prefix}{property.Name}."
                    ),
                    _ => Enumerable.Empty<(string, string)>(),
                }
            );

    /// <summary>A copy that has <paramref name="text"/> in place of each of its <see cref="GetTextValues"/>.</summary>
    public T ReplaceTextValues<T>(T part, string text)
        where T : class =>
        GetProperties(part.GetType())
            .Aggregate(part, (copy, property) => property.GetValue(copy) switch
                {
                    string => (T)property.CopyWithValue(copy, text),
                    ImmutableSortedDictionary<string, string> map => (T)
                        property.CopyWithValue(
                            copy,
                            map.SetItems(map.Keys.Select(key => KeyValuePair.Create(key, text)))
                        ),
                    { } nested and not IList when property.NestedObjectType is not null => (T)
                        property.CopyWithValue(copy, ReplaceTextValues(nested, text)),
                    _ => copy,
                });

    private JobProperty[] GetProperties(Type type) =>
        propertiesByType.GetOrAdd(type, static (key, self) => [.. JobProperty.ForType(key).Where(self.Includes)], this);

    // An abstract part is always included, because its fields depend on the concrete type.
    private bool Includes(JobProperty property) =>
        property.NestedObjectType is { } part
            ? part.IsAbstract || GetProperties(part).Length > 0
            : fieldFilter(property.Traits);

    private bool AreAllEqual(IList parts, IList others) =>
        parts.Count == others.Count
        && (parts.Count == 0 || EnumerateItems(parts).Zip(EnumerateItems(others), AreEqual).All(equal => equal));

    private static bool HaveEqualContent(object? a, object? b)
    {
        if (a is not ICollection left || b is not ICollection right)
            return false;
        if (left.Count != right.Count)
            return false;
        return left.Count == 0 || EnumerateItems(left).SequenceEqual(EnumerateItems(right));
    }

    private static IEnumerable<object?> EnumerateItems(IEnumerable collection) => collection.Cast<object?>();
}
