using Dcron.Core.Findings;
using Dcron.Core.Primitives;

namespace Dcron.Node.Tests.Manual.Generated;

internal static class FindingsPage
{
    public static string Render()
    {
        var rows =
            from code in FindingCode.All.Except([FindingCode.Passed])
            orderby code.StopsHeartbeat descending, code.Alert is null, code.Alert, code.Severity descending
            let alert = code.Alert is { } kind ? $"`{kind.ToName()}`" : $"None. {code.WhyNoAlert}"
            group $"`{code}`" by $"{code.Severity} | {alert} | {(code.StopsHeartbeat ? "Stops" : "Continues")} | {code.EndsWhen}" into same
            select $"| {string.Join(", ", same.Distinct())} | {same.Key} |";
        return $"""
            # Finding codes

            The codes in `dcron doctor -o json` and `/api/findings`. [Alerts](alerts.md) and the heartbeat follow from them.
            A job's code has one row while the problem lasts, and one for the due time that it missed. This page is generated from the code.

            | Codes | Severity | Alert | Heartbeat | Ends when |
            |---|---|---|---|---|
            {string.Join('\n', rows)}
            """;
    }
}
