namespace Dcron.Cli.Pbm;

/// <summary>A source of key presses, including Ctrl+C.</summary>
internal interface IKeyboard
{
    bool HasKey { get; }

    /// <summary>Waits for a key.</summary>
    ConsoleKeyInfo Read();
}

/// <summary>The console's keyboard. Until it is disposed, Ctrl+C does not terminate the program.</summary>
internal sealed class ConsoleKeyboard : IKeyboard, IDisposable
{
    public ConsoleKeyboard() => Console.TreatControlCAsInput = true;

    public bool HasKey => Console.KeyAvailable;

    public ConsoleKeyInfo Read() => Console.ReadKey(intercept: true);

    public void Dispose() => Console.TreatControlCAsInput = false;
}
