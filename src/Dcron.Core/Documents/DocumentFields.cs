namespace Dcron.Core.Documents;

/// <summary>
/// Describes the fields of one JSON object, and reads and writes a <typeparamref name="T"/> by that description. Fields
/// are written in the order in which they are added, and omitted if they have their default value.
/// </summary>
/// <param name="defaults">Holds the default value of every field.</param>
internal sealed class DocumentFields<T>(T defaults)
    where T : class
{
    private readonly List<Field> writeOrder = [];
    private List<Field> readOrder = [];

    public ImmutableArray<string> Names => [.. writeOrder.Select(one => one.Name)];

    public DocumentFields<T> Add<TValue>(
        string name,
        ValueFormat<TValue> format,
        Func<T, TValue?> get,
        Func<T, TValue, T> set
    )
        where TValue : class =>
        AddWithReader(name, format, get, (json, part) =>
            format.Read(json, name) is { } value ? set(part, value) : part
        );

    public DocumentFields<T> Add<TValue>(
        string name,
        ValueFormat<TValue?> format,
        Func<T, TValue?> get,
        Func<T, TValue, T> set
    )
        where TValue : struct =>
        AddWithReader(name, format, get, (json, part) =>
            format.Read(json, name) is { } value ? set(part, value) : part
        );

    /// <summary>Adds a field whose reader needs the fields that were read before it.</summary>
    public DocumentFields<T> AddWithReader<TValue>(
        string name,
        ValueFormat<TValue> format,
        Func<T, TValue?> get,
        Func<JsonObjectReader, T, T> read
    )
    {
        object? defaultValue = get(defaults);
        AddCustom(name, read, (writer, part) =>
        {
            writer.WritePropertyName(name);
            format.Write(writer, get(part)!);
        });
        writeOrder[^1].IsOmitted = part =>
            get(part) is not { } value || (format.IsEmpty?.Invoke(value) ?? value.Equals(defaultValue));
        return this;
    }

    /// <summary>Adds an irregular field. <paramref name="write"/> writes its name and value, or omits it.</summary>
    public DocumentFields<T> AddCustom(string name, Func<JsonObjectReader, T, T> read, Action<Utf8JsonWriter, T> write)
    {
        writeOrder.Add(new Field(name, read, write));
        readOrder.Add(writeOrder[^1]);
        return this;
    }

    /// <summary>Reports the preceding field if it is missing, and always writes it.</summary>
    public DocumentFields<T> MarkRequired(string? example, string message = "is missing")
    {
        var required = writeOrder[^1];
        var read = required.Read;
        required.Read = (json, part) =>
        {
            json.ReportIfMissing(required.Name, example, message);
            return read(json, part);
        };
        return AlwaysWrite();
    }

    /// <summary>Writes the preceding field even if it has its default value.</summary>
    public DocumentFields<T> AlwaysWrite()
    {
        writeOrder[^1].IsOmitted = null;
        return this;
    }

    /// <summary>Runs a validation right after the preceding field is read, whether or not that is present.</summary>
    public DocumentFields<T> AddCheck(Action<JsonObjectReader, T> check)
    {
        readOrder[^1].Check += check;
        return this;
    }

    /// <summary>Changes the order of reading, which is also the order in which problems are reported.</summary>
    public DocumentFields<T> SetReadOrder(string[] first, string[]? last = null)
    {
        last ??= [];
        string[] names = [.. first, .. Names.Except(first).Except(last), .. last];
        readOrder = [.. names.Select(name => writeOrder.Single(one => one.Name == name))];
        return this;
    }

    /// <summary>Reads every field. The caller reports the unknown members afterwards.</summary>
    /// <param name="initial">Replaces the defaults.</param>
    public T Read(JsonObjectReader json, T? initial = null)
    {
        var part = initial ?? defaults;
        foreach (var field in readOrder)
        {
            part = field.Read(json, part);
            field.Check?.Invoke(json, part);
        }

        return part;
    }

    /// <summary>Writes the fields into the open object of <paramref name="writer"/>.</summary>
    public void Write(Utf8JsonWriter writer, T part)
    {
        foreach (var field in writeOrder)
            if (field.IsOmitted?.Invoke(part) != true)
                field.Write(writer, part);
    }

    /// <summary>The format of a field that holds one such object.</summary>
    public ValueFormat<T> AsObject(string example) =>
        new((json, name) => json.ReadObject(name, example) is { } nested ? ReadObject(nested) : null, WriteObject);

    /// <summary>The format of a field that holds an array of such objects.</summary>
    public ValueFormat<ImmutableArray<T>?> AsArray(int maxCount, string example) =>
        ValueFormats.ArrayOf<T>(
            (json, name) => [.. json.ReadObjects(name, maxCount, example).Select(ReadObject)],
            WriteObject
        );

    private T ReadObject(JsonObjectReader json)
    {
        var part = Read(json);
        json.ReportUnknownMembers();
        return part;
    }

    private void WriteObject(Utf8JsonWriter writer, T part)
    {
        writer.WriteStartObject();
        Write(writer, part);
        writer.WriteEndObject();
    }

    private sealed class Field(string name, Func<JsonObjectReader, T, T> read, Action<Utf8JsonWriter, T> write)
    {
        public string Name => name;
        public Func<JsonObjectReader, T, T> Read { get; set; } = read;
        public Action<JsonObjectReader, T>? Check { get; set; }
        public Func<T, bool>? IsOmitted { get; set; }
        public Action<Utf8JsonWriter, T> Write => write;
    }
}
