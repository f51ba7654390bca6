using Dcron.Cli.Output;
using Dcron.Cli.Pbm;

namespace Dcron.Cli.Login;

/// <summary>Reads a line without echo, so that it stays out of the terminal's scrollback.</summary>
internal static class SecretPrompt
{
    /// <exception cref="OperationCanceledException">Ctrl+C or Ctrl+D was pressed.</exception>
    public static string ReadWithoutEcho(Terminal terminal, string question)
    {
        using var keys = new ConsoleKeyboard();
        terminal.Error.Write(question + " ");
        var line = new StringBuilder();
        char key;
        while ((key = keys.Read().KeyChar) is not ('\r' or '\n' or '\x03' or '\x04'))
        {
            if (!char.IsControl(key))
                line.Append(key);
            else if (key is '\b' or '\x7f' && line.Length > 0)
                line.Length--;
        }

        terminal.Error.WriteLine();
        return key is '\r' or '\n' ? line.ToString() : throw new OperationCanceledException();
    }
}
