using System.Collections;
using System.Reflection;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Renders any model value as text with all its fields. Tests compare this text, because records compare their
/// lists by reference.</summary>
internal static class Shape
{
    public static string Describe(object? value) =>
        value switch
        {
            null => "null",
            string text => $"\"{text}\"",
            DateTimeOffset instant => instant.UtcDateTime.ToString("O"),
            Schedule schedule => $"{schedule.GetType().Name} {schedule}",
            IFormattable or bool => value.ToString()!,
            IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Describe))}]",
            _ =>
                $"{value.GetType().Name} {{ {string.Join(", ", GetPropertyValues(value).Select(part => $"{part.Name} = {Describe(part.Value)}"))} }}",
        };

    /// <summary>The types of the value and of all nested values.</summary>
    public static IEnumerable<Type> TypesIn(object? value) =>
        value switch
        {
            null => [],
            string or Schedule or IFormattable or bool => [value.GetType()],
            IEnumerable items => items.Cast<object?>().SelectMany(TypesIn),
            _ => GetPropertyValues(value).SelectMany(part => TypesIn(part.Value)).Append(value.GetType()),
        };

    private static IEnumerable<(string Name, object? Value)> GetPropertyValues(object value) =>
        value
            .GetType()
            .GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Where(property => property.GetIndexParameters().Length == 0 && !IsComputed(property))
            .Select(property => (property.Name, property.GetValue(value)));

    // Computed properties add no information, and evaluating those of a schedule would never end.
    private static bool IsComputed(PropertyInfo property) =>
        !property.CanWrite
        && property.DeclaringType!.GetField(
            $"<{property.Name}>k__BackingField",
            BindingFlags.Instance | BindingFlags.NonPublic
        )
            is null;
}
