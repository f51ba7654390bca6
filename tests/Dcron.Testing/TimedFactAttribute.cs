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

    /// <summary>In milliseconds. Longer than <see cref="Until.Patience"/>, which fails with a better message. Explore
    /// mode has no timeout.</summary>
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
