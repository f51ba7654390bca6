namespace Dcron.Contracts.Errors;

/// <summary>Tells apart errors of one <see cref="ProblemKind"/> that a client may handle differently.</summary>
public static class ProblemCodes
{
    public const string NeedsForce = "needs-force";
    public const string ExecutionEnded = "execution-ended";
    public const string NameTaken = "name-taken";
}
