namespace Dcron.Cli.Output;

/// <summary>Prints machine-readable JSON, one value per line.</summary>
internal static class JsonOutput
{
    public static void Print(Terminal terminal, JsonElement value)
    {
        using var buffer = WriteToBuffer(value.WriteTo);
        terminal.Out.WriteLine(Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length));
    }

    public static JsonElement BuildElement(Action<Utf8JsonWriter> write)
    {
        using var buffer = WriteToBuffer(write);
        return JsonElement.Parse(buffer.GetBuffer().AsSpan(0, (int)buffer.Length));
    }

    /// <summary>Prints the items as they arrive, so that a long list is not buffered.</summary>
    public static async Task PrintListAsync(Terminal terminal, IAsyncEnumerable<JsonElement> items)
    {
        var separator = "[";
        await foreach (var item in items)
        {
            terminal.Out.Write(separator);
            terminal.Out.Write(item.GetRawText());
            separator = ",\n";
        }

        terminal.Out.WriteLine(separator == "[" ? "[]" : "]");
    }

    private static MemoryStream WriteToBuffer(Action<Utf8JsonWriter> write)
    {
        var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer, JobDocument.WriterOptions))
            write(writer);
        return buffer;
    }
}
