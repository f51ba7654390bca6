using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Commands;

/// <summary>One run of one command: the server it asks, and the form in which it prints what it has learnt.</summary>
internal sealed class Session(Terminal terminal, OutputForm form, Func<ApiConnection> connect) : IDisposable
{
    // Commands that ask no server need no good address of one.
    private ApiConnection? api;

    private bool hasPrinted;

    public Terminal Terminal { get; } = terminal;

    public ApiConnection Api => api ??= connect();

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

    /// <summary>As for an answer of the server, of what this program has put together.</summary>
    public void Print(Action<Utf8JsonWriter> answer, IEnumerable<string> names, Action table) =>
        Print(ForPeople ? default : JsonOutput.Element(answer), names, table);

    /// <summary>Prints a list as it arrives.</summary>
    public async Task PrintListAsync(IAsyncEnumerable<JsonElement> items, string name, Func<IAsyncEnumerable<JsonElement>, Task> table)
    {
        switch (form)
        {
            case OutputForm.Json:
                await JsonOutput.PrintListAsync(Terminal, items);
                break;
            case OutputForm.Yaml:
                await YamlWriter.WriteListAsync(Terminal.Out, items);
                break;
            case OutputForm.Name:
                await foreach (var item in items) Terminal.Out.WriteLine(item.Text(name));
                break;
            default:
                await table(items);
                break;
        }
    }

    public void Dispose() => api?.Dispose();
}
