using System.CommandLine;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>The argument that names a job.</summary>
internal static class JobName
{
    public static Argument<string> Argument(GlobalOptions options) =>
        new Argument<string>("NAME") { Description = "Job name." }.Suggest(options, Suggestions.JobsAsync);

    public static Argument<string[]> Several(GlobalOptions options, ArgumentArity arity) =>
        new Argument<string[]>("NAME") { Description = "Job names.", Arity = arity }.Suggest(options, Suggestions.JobsAsync);

    /// <exception cref="Failure">The text can be no job's name; sent as it is, it could even mean another address.</exception>
    public static string Checked(string name) =>
        JobId.TryOf(name, out var job)
            ? job.Value
            : throw Failure.WrongCall($"'{name}' is not a valid job name. A name must be {JobId.WhyNot(name)}.");
}
