namespace Dcron.Core.Documents;

/// <summary>Collects a document's problems, up to a limit, so that a hostile request cannot cause an even larger response.</summary>
internal sealed class JobDocumentProblems
{
    private const int Max = 100;

    private readonly List<Problem> listed = [];
    private int left;

    public void Add(string field, string message, string? example = null) => Add(new Problem(field, message, example));

    public void Add(Problem problem)
    {
        if (listed.Count < Max) listed.Add(problem);
        else left++;
    }

    public IReadOnlyList<Problem> ToList() =>
        left == 0 ? listed : [.. listed, new Problem("", $"{left} more problems are not shown")];
}
