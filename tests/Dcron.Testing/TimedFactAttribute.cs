using System.Globalization;
using System.Runtime.CompilerServices;

namespace Dcron.Testing;

/// <summary>What <c>[Fact]</c> means in the test projects: a fact that fails when it hangs.</summary>
public sealed class TimedFactAttribute : FactAttribute
{
    private const string MinutesVariable = "TEST_TIMEOUT_MINUTES";

    public TimedFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Timeout = DefaultTimeout;

    /// <summary>In milliseconds. Longer than <see cref="Until.Patience"/>, whose failure says more. Exploring has no timeout.</summary>
    internal static int DefaultTimeout => TestDepth.IsExploring
        ? 0
        : 60_000 * (int.TryParse(Environment.GetEnvironmentVariable(MinutesVariable), CultureInfo.InvariantCulture, out var minutes) ? minutes : 12);
}

/// <summary>The same for <c>[Theory]</c>.</summary>
public sealed class TimedTheoryAttribute : TheoryAttribute
{
    public TimedTheoryAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Timeout = TimedFactAttribute.DefaultTimeout;
}
