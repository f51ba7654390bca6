using System.Text.Encodings.Web;

namespace Dcron.Application.Webhooks;

/// <summary>A Dkron webhook template. Supports the subset of Go templates that inserts a variable, as in <c>{{ .JobName
/// }}</c>, optionally through an escaping function: <c>{{ js .Output }}</c> or <c>{{ .Output | js }}</c>.</summary>
public sealed partial class DkronTemplate
{
    public static readonly ImmutableArray<string> SupportedVariables =
    [
        "Report",
        "JobName",
        "ReportingNode",
        "StartTime",
        "FinishedAt",
        "Success",
        "NodeName",
        "Output",
    ];

    private readonly string text;

    private DkronTemplate(string text) => this.text = text;

    /// <exception cref="FormatException">The text contains an unsupported expression.</exception>
    public static DkronTemplate Parse(string text) => Parse(text, SupportedVariables);

    /// <inheritdoc cref="Parse(string)"/>
    public static DkronTemplate Parse(string text, ImmutableArray<string> variables)
    {
        foreach (Match action in AnyExpressionPattern().Matches(text))
        {
            var variable = VariablePattern().Match(action.Value).Groups["name"];
            if (variables.Contains(variable.Value))
                continue;
            // The error quotes only the variable's name, because the rest of the template may hold a credential.
            var name = variable.Success ? $" '.{variable.Value}'" : "";
            throw new FormatException(
                $"unsupported expression{name} at character {action.Index + 1}: "
                    + $"use {{{{ .NAME }}}} or {{{{ js .NAME }}}}, where NAME is one of {string.Join(", ", variables)}"
            );
        }

        return new DkronTemplate(text);
    }

    /// <param name="function">The default escaping function, for expressions that specify none.</param>
    public string Render(Func<string, string> valueOf, string function = "") =>
        VariablePattern()
            .Replace(text, action =>
            {
                var value = valueOf(action.Groups["name"].Value);
                return (action.Groups["function"] is { Success: true } named ? named.Value : function) switch
                {
                    "js" => JavaScriptEncoder.Default.Encode(value),
                    "html" => HtmlEncoder.Default.Encode(XmlText.ReplaceInvalidCharacters(value)),
                    "urlquery" => Uri.EscapeDataString(value),
                    _ => value,
                };
            });

    [GeneratedRegex(@"\{\{.*?(\}\}|$)", RegexOptions.ExplicitCapture | RegexOptions.Singleline, Timeout.Infinite)]
    private static partial Regex AnyExpressionPattern();

    [GeneratedRegex(
        @"\{\{\s*((?<function>js|html|urlquery)\s+)?\.(?<name>\w+)(\s*\|\s*(?<function>js|html|urlquery))?\s*\}\}",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex VariablePattern();
}
