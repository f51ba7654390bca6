using Dcron.Core.Audit;

namespace Dcron.Api.Native;

/// <summary>Formats audit entries as CSV (RFC 4180) for spreadsheets.</summary>
internal static class AuditCsv
{
    public const string HeaderLine =
        "id,at,who,kind,token,address,door,node,action,thing,outcome,detail,count,revisionBefore,revisionAfter,before,after\r\n";

    public static string FormatLine(AuditEntry e)
    {
        string?[] cells =
        [
            e.Id,
            Instants.FormatWithFullPrecision(e.At),
            e.Who.Name,
            e.Who.Kind,
            e.Who.TokenId,
            e.Who.From,
            e.Who.Door,
            e.Node,
            e.Action,
            e.Thing,
            $"{e.Outcome}",
            e.Detail,
            $"{e.Count}",
            $"{e.RevisionBefore}",
            $"{e.RevisionAfter}",
            e.Before,
            e.After,
        ];
        return string.Join(',', cells.Select(cell => EscapeCell(cell ?? ""))) + "\r\n";
    }

    // Prevents formula injection: a spreadsheet would evaluate caller-supplied values.
    private static string EscapeCell(string text) =>
        $"\"{(text.TrimStart() is ['=' or '+' or '-' or '@', ..] ? "'" : "")}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
