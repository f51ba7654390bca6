using Dcron.Core.Definitions;
using Dcron.Core.Primitives;

namespace Dcron.Api.Http;

internal static class PauseBody
{
    internal static string Line(string? text, string field, int longest, string example, List<Problem> problems)
    {
        problems.AddRange(OperatorNote.LineProblems(field, text ?? "", longest, example));
        return text ?? "";
    }
}
