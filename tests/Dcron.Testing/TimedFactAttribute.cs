using System.Globalization;
using System.Runtime.CompilerServices;

namespace Dcron.Testing;

/// <summary>Replaces <c>[Fact]</c> in the test projects and adds a timeout.</summary>
public sealed class TimedFactAttribute : FactAttribute
{
    private const string MinutesVariable = "TEST_TIMEOUT_MINUTES";

    public TimedFactAttribute(
        [CallerFilePath] string? sourceFilePath = null,
        [CallerLineNumber] int sourceLineNumber = -1
    )
        : base(sourceFilePath, sourceLineNumber) => Timeout = DefaultTimeout;

    /// <summary>The test timeout in milliseconds, or none in explore mode. It is longer than
    /// <see cref="Until.Patience"/>, so that a wait times out first, with a more helpful message.</summary>
    internal static int DefaultTimeout =>
        TestDepth.IsExploring
            ? 0
            : 60_000
                * (
                    int.TryParse(
                        Environment.GetEnvironmentVariable(MinutesVariable),
                        CultureInfo.InvariantCulture,
                        out var minutes
                    )
                        ? minutes
                        : 12
                );
}

/// <summary>Replaces <c>[Theory]</c> in the test projects and adds a timeout.</summary>
public sealed class TimedTheoryAttribute : TheoryAttribute
{
    public TimedTheoryAttribute(
        [CallerFilePath] string? sourceFilePath = null,
        [CallerLineNumber] int sourceLineNumber = -1
    )
        : base(sourceFilePath, sourceLineNumber) => Timeout = TimedFactAttribute.DefaultTimeout;
}
