namespace Dcron.Core.Definitions;

/// <summary>Limits for the reason and the name that an operator gives with a command.</summary>
public static class OperatorNote
{
    public const int LongestReason = 500;
    public const int LongestBy = 100;
}
