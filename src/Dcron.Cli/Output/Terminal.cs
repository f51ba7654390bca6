using System.Net;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Spectre.Console;

namespace Dcron.Cli.Output;

/// <summary>What surrounds the program: its streams, whether a person looks at them, its variables and its clock.</summary>
internal sealed record Terminal(
    Func<Stream> OpenInput,
    TextWriter Out,
    TextWriter Error,
    bool OutIsTerminal,
    bool ErrorIsTerminal,
    Func<string, string?> Variable,
    TimeProvider Clock) : IDisposable
{
    /// <summary>A person sits there who can answer.</summary>
    public bool CanAsk { get; init; }

    /// <summary>The terminal shows colours, and its user wants them.</summary>
    public bool HasColours { get; init; }

    /// <summary>The process ends when the command does. False in tests.</summary>
    public bool IsOfProcess { get; private init; }

    /// <summary>The name of the account; null: the system does not say.</summary>
    public string? Account => Variable("USER") ?? Variable("USERNAME");

    /// <summary>The machine's host name, with its domain if it has one. No DNS query is made.</summary>
    public Func<string> HostName { get; init; } = () => Dns.GetHostName();

    /// <summary>Columns and lines; asked for each time, since a window is resized.</summary>
    public Func<(int Width, int Height)> Size { get; init; } = () => (100, 30);

    public static Terminal OfProcess()
    {
        // The console's code page lacks most letters. This goes around it, and leaves it as it is for the programs after this one.
        if (OperatingSystem.IsWindows() && !Console.IsOutputRedirected && !Console.IsErrorRedirected) Console.OutputEncoding = Encoding.Unicode;
        // Console.Out flushes after every write, which a person wants and a pipe of 100,000 lines does not.
        var output = Console.IsOutputRedirected
            ? new StreamWriter(OpenOutput(), new UTF8Encoding(false), 64 * 1024)
            : Console.Out;
        return new Terminal(
            Console.OpenStandardInput,
            output,
            Console.Error,
            !Console.IsOutputRedirected,
            !Console.IsErrorRedirected,
            Environment.GetEnvironmentVariable,
            TimeProvider.System)
        {
            IsOfProcess = true,
            CanAsk = !Console.IsInputRedirected && !Console.IsErrorRedirected,
            HasColours = !Console.IsOutputRedirected && ShowsColours(),
            Size = () => (Console.WindowWidth, Console.WindowHeight),
        };
    }

    /// <summary>Asks, and waits for a line; null: the input has ended.</summary>
    public string? Ask(string question)
    {
        Out.Flush();
        Error.Write(question + " ");
        Error.Flush();
        using var input = new StreamReader(OpenInput());
        return input.ReadLine();
    }

    /// <summary>A line for people about what was done or found, kept out of the way of programs that read the output.</summary>
    public void Note(string line) => Error.WriteLine(line);

    private static bool ShowsColours()
    {
        if (Environment.GetEnvironmentVariable("NO_COLOR") is { Length: > 0 } || Environment.GetEnvironmentVariable("TERM") == "dumb") return false;
        // An older Windows console has to be switched over first, which this does.
        return !OperatingSystem.IsWindows() || AnsiConsole.Profile.Capabilities.Ansi;
    }

    /// <summary>Whether a write failed since whoever read the output has had enough, as <c>head</c> does.</summary>
    public static bool IsReaderGone(Exception e) => e is IOException { HResult: BrokenPipe };

    // The console's own stream keeps silent about a reader that has gone, and a tail would never end. Only a pipe has one: a file is
    // shared with the programs before and after this one, and that stream alone keeps their place in it.
    private static Stream OpenOutput()
    {
        if (OperatingSystem.IsWindows()) return Console.OpenStandardOutput();
        var direct = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        if (!direct.CanSeek) return direct;
        direct.Dispose();
        return Console.OpenStandardOutput();
    }

    private const int BrokenPipe = 32;

    public void Dispose() => Flush();

    /// <summary>Brings what was printed to whoever reads it, if there is somebody still.</summary>
    public void Flush()
    {
        try
        {
            Out.Flush();
        }
        catch (IOException e) when (IsReaderGone(e))
        {
            // Nobody misses the rest.
        }
    }
}
