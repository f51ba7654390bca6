namespace Dcron.Core.Documents;

/// <summary>
/// Collects a document's problems, up to a limit, so that a hostile request cannot cause an even larger response.
/// </summary>
internal sealed class JobDocumentProblems
{
    private const int MaxListed = 100;

    private readonly List<Problem> listed = [];
    private int omittedCount;

    public void Add(string field, string message, string? example = null) => Add(new Problem(field, message, example));

    public void Add(Problem problem)
    {
        if (listed.Count < MaxListed)
            listed.Add(problem);
        else
            omittedCount++;
    }

    public IReadOnlyList<Problem> ToList() =>
        omittedCount == 0 ? listed : [.. listed, new Problem("", $"{omittedCount} more problems are not shown")];
}
