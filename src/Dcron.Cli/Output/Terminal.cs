using Dcron.Core.Schedules;
using Microsoft.Win32.SafeHandles;
using Spectre.Console;

namespace Dcron.Cli.Output;

/// <summary>The CLI's environment: standard streams, terminal detection, environment variables and clock.</summary>
internal sealed record Terminal(
    Func<Stream> OpenInput,
    TextWriter Out,
    TextWriter Error,
    bool OutIsTerminal,
    bool ErrorIsTerminal,
    Func<string, string?> GetEnvironmentVariable,
    TimeProvider Clock
) : IDisposable
{
    /// <summary>True if the session is interactive.</summary>
    public bool CanPrompt { get; init; }

    /// <summary>True if the terminal supports colours and the user has not disabled them.</summary>
    public bool UsesColours { get; init; }

    /// <summary>True if the process ends when the command does. False in tests.</summary>
    public bool ExitsAfterCommand { get; private init; }

    /// <summary>The OS user name, or null if the environment does not provide it.</summary>
    public string? UserName => GetEnvironmentVariable("USER") ?? GetEnvironmentVariable("USERNAME");

    /// <summary>The machine's host name, with its domain if it has one. No DNS query is made.</summary>
    public Func<string> GetHostName { get; init; } = () => Dns.GetHostName();

    /// <summary>Returns the window size in columns and lines. It is queried each time, because the window can be
    /// resized.</summary>
    public Func<(int Width, int Height)> GetWindowSize { get; init; } = () => (100, 30);

    /// <summary>The file with the machine's time zone. Null on Windows and in tests.</summary>
    private string? LocalTimeFile { get; init; }

    public MachineZone DetectTimeZone() => MachineZone.Detect(Clock, GetEnvironmentVariable("TZ"), LocalTimeFile);

    public static Terminal ForCurrentProcess()
    {
        // The Windows console's code page lacks most characters. Writing UTF-16 avoids the code page without changing
        // it for later programs.
        if (OperatingSystem.IsWindows() && !Console.IsOutputRedirected && !Console.IsErrorRedirected)
            Console.OutputEncoding = Encoding.Unicode;
        // Console.Out flushes after every write, which is too slow for large redirected output.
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
            TimeProvider.System
        )
        {
            LocalTimeFile = OperatingSystem.IsWindows() ? null : "/etc/localtime",
            ExitsAfterCommand = true,
            CanPrompt = !Console.IsInputRedirected && !Console.IsErrorRedirected,
            UsesColours = !Console.IsOutputRedirected && SupportsColours(),
            GetWindowSize = () => (Console.WindowWidth, Console.WindowHeight),
        };
    }

    /// <summary>Prompts for a line. Returns null at the end of input.</summary>
    public string? Prompt(string question)
    {
        Out.Flush();
        Error.Write(question + " ");
        Error.Flush();
        using var input = new StreamReader(OpenInput());
        return input.ReadLine();
    }

    /// <summary>Prints to standard error, so that notes do not mix with the output that scripts read.</summary>
    public void PrintNote(string line) => Error.WriteLine(line);

    private static bool SupportsColours()
    {
        var isDisabled = Environment.GetEnvironmentVariable("NO_COLOR") is { Length: > 0 };
        if (isDisabled || Environment.GetEnvironmentVariable("TERM") == "dumb")
            return false;
        // Reading this capability also enables ANSI mode on older Windows consoles.
        return !OperatingSystem.IsWindows() || AnsiConsole.Profile.Capabilities.Ansi;
    }

    /// <summary>True if a write failed because the reader closed the pipe, as <c>head</c> does.</summary>
    public static bool IsBrokenPipe(Exception e) => e is IOException { HResult: BrokenPipeErrorCode };

    // The console stream ignores a broken pipe, so a tail command would never end: write to pipes directly. Files still
    // need the console stream, which alone maintains the file offset shared with other programs.
    private static Stream OpenOutput()
    {
        if (OperatingSystem.IsWindows())
            return Console.OpenStandardOutput();
        var direct = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        if (!direct.CanSeek)
            return direct;
        direct.Dispose();
        return Console.OpenStandardOutput();
    }

    private const int BrokenPipeErrorCode = 32;

    public void Dispose() => Flush();

    /// <summary>Flushes standard output, ignoring a broken pipe.</summary>
    public void Flush()
    {
        try
        {
            Out.Flush();
        }
        catch (IOException e) when (IsBrokenPipe(e))
        {
            // The reader has closed the pipe.
        }
    }
}
