using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Dcron.Contracts.Responses;

/// <summary>Reads a response of any release. Unknown members are ignored, and a missing one that is not nullable is
/// empty, zero or false.</summary>
/// <remarks>It does not use <see cref="JsonSerializer"/>, whose code for value types ReadyToRun cannot precompile:
/// compiling it at start-up made <c>dcron job list</c> 40 % slower. It sets fields, because calling constructors by
/// reflection also generates code.</remarks>
public static class ResponseReader
{
    private static readonly ConcurrentDictionary<Type, Member[]> MembersByType = new();

    /// <exception cref="JsonException">The JSON is not an object, or a value does not match its member's
    /// type.</exception>
    public static T Read<T>(JsonElement json)
    {
        try
        {
            return json.ValueKind == JsonValueKind.Object
                ? (T)Read(json, typeof(T))
                : throw new JsonException("The response is not an object.");
        }
        catch (Exception e) when (e is InvalidOperationException or FormatException)
        {
            throw new JsonException(e.Message, e);
        }
    }

    private static bool IsMissing(JsonElement json) => json.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null;

    private static object Read(JsonElement json, Type type)
    {
        if (type == typeof(string))
            return IsMissing(json) ? "" : json.GetString()!;
        if (type.IsValueType)
            return ReadValue(json, Nullable.GetUnderlyingType(type) ?? type);
        if (!type.IsInterface)
            return ReadRecord(json, type);
        var types = type.GetGenericArguments();
        if (types is [var itemType])
        {
            var items = Array.CreateInstance(itemType, IsMissing(json) ? 0 : json.GetArrayLength());
            var index = 0;
            if (items.Length == 0)
                return items;
            foreach (var item in json.EnumerateArray())
                items.SetValue(Read(item, itemType), index++);
            return items;
        }

        var pairs = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(types))!;
        if (IsMissing(json))
            return pairs;
        foreach (var pair in json.EnumerateObject())
            pairs[pair.Name] = Read(pair.Value, types[1]);
        return pairs;
    }

    private static object ReadValue(JsonElement json, Type type)
    {
        if (type == typeof(int))
            return json.GetInt32();
        if (type == typeof(long))
            return json.GetInt64();
        if (type == typeof(bool))
            return json.GetBoolean();
        if (type == typeof(DateTimeOffset))
            return json.GetDateTimeOffset();
        if (type == typeof(DateTime))
            return json.GetDateTime();
        if (type == typeof(DateOnly))
            return DateOnly.ParseExact(json.ToString(), "O", CultureInfo.InvariantCulture);
        if (type == typeof(JsonElement))
            return json;
        throw new NotSupportedException($"A response field cannot be of type {type}. Add support for that type here.");
    }

    private static object ReadRecord(JsonElement json, Type type)
    {
        var record = RuntimeHelpers.GetUninitializedObject(type);
        var members = MembersByType.GetOrAdd(type, DiscoverMembers);
        foreach (var (name, field, hasDefault) in members)
        {
            var value = !IsMissing(json) && json.TryGetProperty(name, out var found) ? found : default;
            if (!IsMissing(value) || !hasDefault)
                field.SetValue(record, Read(value, field.FieldType));
        }

        if (record is not DocumentResponse response)
            return record;
        response.Document = [];
        if (IsMissing(json))
            return record;
        foreach (var pair in json.EnumerateObject())
            if (!Array.Exists(members, member => pair.NameEquals(member.Name)))
                response.Document[pair.Name] = pair.Value;
        return record;
    }

    private static Member[] DiscoverMembers(Type type)
    {
        var members = new List<Member>();
        var nullability = new NullabilityInfoContext();
        foreach (var property in type.GetProperties())
        {
            var field = property.DeclaringType!.GetField(
                $"<{property.Name}>k__BackingField",
                BindingFlags.Instance | BindingFlags.NonPublic
            );
            if (field is null || field.DeclaringType == typeof(DocumentResponse))
                continue;
            var hasDefault =
                field.FieldType.IsValueType || nullability.Create(field).ReadState == NullabilityState.Nullable;
            members.Add(new(JsonNamingPolicy.CamelCase.ConvertName(property.Name), field, hasDefault));
        }

        return [.. members];
    }

    /// <param name="AllowsDefault">True if the field can stay null or zero when the member is missing.</param>
    private sealed record Member(string Name, FieldInfo Field, bool AllowsDefault);
}
