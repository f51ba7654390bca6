using System.Runtime.CompilerServices;

namespace Dcron.Actors.Tests.Simulation;

internal static class Guarantee
{
    public static void Require(
        bool holds,
        [InterpolatedStringHandlerArgument(nameof(holds))] ref ViolationMessage message
    )
    {
        if (!holds)
            throw new GuaranteeViolationException(message.ToStringAndClear());
    }
}

internal sealed class GuaranteeViolationException(string message) : Exception(message);
