using Dcron.Cli.Output;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Commands;

/// <summary>The API client and output format of one command invocation.</summary>
internal sealed class Session(Terminal terminal, OutputForm outputFormat, Func<DcronApiClient> createApiClient)
    : IDisposable
{
    // Created lazily, so that offline commands do not need a valid endpoint.
    private DcronApiClient? api;

    private object? connectLock;
    private bool hasPrinted;

    public Terminal Terminal { get; } = terminal;

    /// <summary>Shared by parallel requests: its change key groups them into one change for undo.</summary>
    public DcronApiClient Api => LazyInitializer.EnsureInitialized(ref api, ref connectLock, createApiClient);

    /// <summary>True for table output, false for the machine-readable formats.</summary>
    public bool IsHumanReadable { get; } = outputFormat == OutputForm.Table;

    /// <summary>A view of this session that prints to another terminal. Do not dispose it.</summary>
    public Session WithTerminal(Terminal other) => new(other, outputFormat, () => Api);

    /// <param name="names">The names to print for <c>--output name</c>.</param>
    /// <param name="table">Prints the human-readable form.</param>
    public void Print(JsonElement answer, IEnumerable<string> names, Action table)
    {
        switch (outputFormat)
        {
            case OutputForm.Json:
                JsonOutput.Print(Terminal, answer);
                break;
            case OutputForm.Yaml:
                // Multiple responses become documents of one YAML stream.
                if (hasPrinted)
                    Terminal.Out.WriteLine("---");
                YamlWriter.Write(Terminal.Out, answer);
                break;
            case OutputForm.Name:
                foreach (var name in names)
                    Terminal.Out.WriteLine(name);
                break;
            default:
                table();
                break;
        }

        hasPrinted = true;
    }

    /// <summary>JSON and YAML print the full response. The other formats use the deserialized record.</summary>
    public void Print<T>(Response<T> answer, Func<T, IEnumerable<string>> names, Action<T> table)
        where T : class =>
        Print(answer.Json, outputFormat == OutputForm.Name ? names(answer.Value) : [], () => table(answer.Value));

    /// <summary>Prints a response whose human-readable form is a single line.</summary>
    public void PrintMessage<T>(Response<T> answer, string name, string line)
        where T : class => Print(answer.Json, [name], () => Terminal.Out.WriteLine(line));

    /// <summary>Prints several responses, or the items of one response, as an array.</summary>
    public void PrintArray<T>(IReadOnlyList<Response<T>> items, IEnumerable<string> names, Action<List<T>> table)
        where T : class =>
        Print(
            json =>
            {
                json.WriteStartArray();
                foreach (var item in items)
                    item.Json.WriteTo(json);
                json.WriteEndArray();
            },
            names,
            () => table([.. items.Select(item => item.Value)])
        );

    /// <summary>Prints locally built JSON like a server response.</summary>
    public void Print(Action<Utf8JsonWriter> answer, IEnumerable<string> names, Action table) =>
        Print(IsHumanReadable ? default : JsonOutput.BuildElement(answer), names, table);

    /// <summary>Prints a list as it arrives.</summary>
    public Task PrintListAsync<T>(IAsyncEnumerable<Response<T>> items, Func<T, string> name, Func<Task> table)
        where T : class => PrintListAsync(items, item => item.Json, item => name(item.Value), table);

    /// <param name="table">Prints the human-readable form. It must enumerate the items itself.</param>
    public async Task PrintListAsync<T>(
        IAsyncEnumerable<T> items,
        Func<T, JsonElement> json,
        Func<T, string> name,
        Func<Task> table
    )
    {
        switch (outputFormat)
        {
            case OutputForm.Json:
                await JsonOutput.PrintListAsync(Terminal, Elements());
                break;
            case OutputForm.Yaml:
                await YamlWriter.WriteListAsync(Terminal.Out, Elements());
                break;
            case OutputForm.Name:
                await foreach (var item in items)
                    Terminal.Out.WriteLine(name(item));
                break;
            default:
                await table();
                break;
        }

        async IAsyncEnumerable<JsonElement> Elements()
        {
            await foreach (var item in items)
                yield return json(item);
        }
    }

    /// <summary>Yields the items, and prints the note on standard error if there are none.</summary>
    public async IAsyncEnumerable<T> PrintNoteIfEmpty<T>(IAsyncEnumerable<T> items, string note)
    {
        var isEmpty = true;
        await foreach (var item in items)
        {
            isEmpty = false;
            yield return item;
        }

        if (isEmpty)
            Terminal.PrintNote(note);
    }

    public void Dispose() => api?.Dispose();
}
