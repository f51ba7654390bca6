using System.Text.Json;
using Dcron.Cli.Output;
using Dcron.Contracts.Client;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Commands;

/// <summary>One run of one command: the server it asks, and the form in which it prints what it has learnt.</summary>
internal sealed class Session(Terminal terminal, OutputForm form, Func<DcronApiClient> connect) : IDisposable
{
    // Commands that ask no server need no good address of one.
    private DcronApiClient? api;

    private object? connecting;
    private bool hasPrinted;

    public Terminal Terminal { get; } = terminal;

    /// <summary>Parallel requests must share one connection, because its key makes them one change for undo.</summary>
    public DcronApiClient Api => LazyInitializer.EnsureInitialized(ref api, ref connecting, connect);

    /// <summary>What is printed is for people, and not for programs.</summary>
    public bool ForPeople { get; } = form == OutputForm.Table;

    /// <summary>The same, printing elsewhere; it is not to be disposed.</summary>
    public Session On(Terminal other) => new(other, form, () => Api);

    /// <param name="names">What the answer is about, for <c>--output name</c>.</param>
    /// <param name="table">Prints it for people.</param>
    public void Print(JsonElement answer, IEnumerable<string> names, Action table)
    {
        switch (form)
        {
            case OutputForm.Json:
                JsonOutput.Print(Terminal, answer);
                break;
            case OutputForm.Yaml:
                // Several answers of one run are documents of one stream.
                if (hasPrinted) Terminal.Out.WriteLine("---");
                YamlWriter.Write(Terminal.Out, answer);
                break;
            case OutputForm.Name:
                foreach (var name in names) Terminal.Out.WriteLine(name);
                break;
            default:
                table();
                break;
        }

        hasPrinted = true;
    }

    /// <summary>Programs get the server's whole answer, and people what its record has.</summary>
    public void Print<T>(Response<T> answer, Func<T, IEnumerable<string>> names, Action<T> table) where T : class =>
        Print(answer.Json, form == OutputForm.Name ? names(answer.Value) : [], () => table(answer.Value));

    /// <summary>Prints one line for people.</summary>
    public void Say<T>(Response<T> answer, string name, string line) where T : class => Print(answer.Json, [name], () => Terminal.Out.WriteLine(line));

    /// <summary>Prints several answers, or the items of one, as an array.</summary>
    public void PrintAll<T>(IReadOnlyList<Response<T>> items, IEnumerable<string> names, Action<List<T>> table) where T : class => Print(
        json =>
        {
            json.WriteStartArray();
            foreach (var item in items) item.Json.WriteTo(json);
            json.WriteEndArray();
        },
        names,
        () => table([.. items.Select(item => item.Value)]));

    /// <summary>As for an answer of the server, of what this program has put together.</summary>
    public void Print(Action<Utf8JsonWriter> answer, IEnumerable<string> names, Action table) =>
        Print(ForPeople ? default : JsonOutput.Element(answer), names, table);

    /// <summary>Prints a list as it arrives.</summary>
    public Task PrintListAsync<T>(IAsyncEnumerable<Response<T>> items, Func<T, string> name, Func<Task> table) where T : class =>
        PrintListAsync(items, item => item.Json, item => name(item.Value), table);

    /// <param name="table">Enumerates the items itself.</param>
    public async Task PrintListAsync<T>(IAsyncEnumerable<T> items, Func<T, JsonElement> json, Func<T, string> name, Func<Task> table)
    {
        switch (form)
        {
            case OutputForm.Json:
                await JsonOutput.PrintListAsync(Terminal, Elements());
                break;
            case OutputForm.Yaml:
                await YamlWriter.WriteListAsync(Terminal.Out, Elements());
                break;
            case OutputForm.Name:
                await foreach (var item in items) Terminal.Out.WriteLine(name(item));
                break;
            default:
                await table();
                break;
        }

        async IAsyncEnumerable<JsonElement> Elements()
        {
            await foreach (var item in items) yield return json(item);
        }
    }

    /// <summary>Passes the items on, and prints the note on standard error if there are none.</summary>
    public async IAsyncEnumerable<T> NoteIfEmpty<T>(IAsyncEnumerable<T> items, string note)
    {
        var isEmpty = true;
        await foreach (var item in items)
        {
            isEmpty = false;
            yield return item;
        }

        if (isEmpty) Terminal.Note(note);
    }

    public void Dispose() => api?.Dispose();
}
