using Dcron.Cli.Primitives;

namespace Dcron.Cli.Commands;

/// <summary>Reads repeated <c>--label</c> options, all of which must match.</summary>
internal static class LabelOptions
{
    /// <param name="remedy">Advice to show if a label is given twice.</param>
    /// <exception cref="Failure">A label is malformed or repeated.</exception>
    public static Dictionary<string, string> ParseLabels(string[] texts, string remedy)
    {
        var labels = new Dictionary<string, string>();
        foreach (var text in texts)
        {
            if (!JobLabel.TryParse(text, out var label))
                throw Failure.CreateUsageError($"--label '{text}' must be NAME=VALUE, such as team=web.");
            if (!labels.TryAdd(label.Name, label.Value))
                throw Failure.CreateUsageError(
                    $"--label specifies '{label.Name}' twice, but a job has only one value per label. {remedy}"
                );
        }

        return labels;
    }
}
