using System.Runtime.CompilerServices;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>
/// Failure message of a guarantee check. It is formatted only on a violation, because formatting costs more than the
/// check.
/// </summary>
[InterpolatedStringHandler]
internal ref struct ViolationMessage
{
    private DefaultInterpolatedStringHandler text;

    public ViolationMessage(int literalLength, int formattedCount, bool holds, out bool isWanted)
    {
        isWanted = !holds;
        if (isWanted)
            text = new DefaultInterpolatedStringHandler(literalLength, formattedCount);
    }

    public void AppendLiteral(string value) => text.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => text.AppendFormatted(value);

    public void AppendFormatted<T>(T value, string? format) => text.AppendFormatted(value, format);

    public string ToStringAndClear() => text.ToStringAndClear();
}
