namespace Dcron.Ui.Editor;

/// <summary>How a form field's text maps to a value in the job document.</summary>
public enum FieldKind
{
    Text,
    Number,

    /// <summary>A comma-separated list of strings.</summary>
    Items,

    /// <summary>A list of numbers, separated by commas or spaces.</summary>
    Numbers,

    /// <summary>A map, with one <c>name=value</c> per line.</summary>
    Pairs,
}

/// <summary>A text input that is bound to a field of the job document.</summary>
public sealed partial class DraftField
{
    // The text as typed. It is replaced only when the document changes elsewhere, because reformatting would remove a
    // comma or '=' that was just typed.
    private string text = "";
    private string? lastDocumentText;

    [Parameter, EditorRequired]
    public JobDraft Draft { get; set; } = null!;

    /// <summary>The field's path in the document, such as <c>retry.attempts</c>.</summary>
    [Parameter, EditorRequired]
    public string FieldPath { get; set; } = "";

    [Parameter, EditorRequired]
    public string Label { get; set; } = "";

    [Parameter]
    public FieldKind Kind { get; set; }

    [Parameter]
    public string? Placeholder { get; set; }

    [Parameter]
    public string? HelpText { get; set; }

    /// <summary>A warning about the value that does not prevent saving.</summary>
    [Parameter]
    public string? Warning { get; set; }

    [Parameter]
    public int VisibleLineCount { get; set; } = 1;

    /// <summary>Uses a monospace font and disables spell checking.</summary>
    [Parameter]
    public bool IsCode { get; set; }

    [Parameter]
    public bool Disabled { get; set; }

    /// <summary>The ID of a datalist of common values.</summary>
    [Parameter]
    public string? DatalistId { get; set; }

    /// <summary>Existing items or pairs to suggest, most likely first.</summary>
    [Parameter]
    public IEnumerable<string> Suggestions { get; set; } = [];

    [Parameter]
    public EventCallback Changed { get; set; }

    private int? Lines =>
        Kind == FieldKind.Pairs || VisibleLineCount > 1
            ? Math.Clamp(text.AsSpan().Count('\n') + 1, VisibleLineCount, 12)
            : null;

    protected override void OnParametersSet()
    {
        var now = ReadFromDraft();
        if (now != lastDocumentText)
            text = lastDocumentText = now;
    }

    private Task WriteAsync(string typed)
    {
        text = typed;
        const StringSplitOptions trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        switch (Kind)
        {
            case FieldKind.Number:
                Draft.SetNumber(FieldPath, text.Trim());
                break;
            case FieldKind.Items:
                Draft.Set(FieldPath, text.Split([',', '\n'], trimmed));
                break;
            case FieldKind.Pairs:
                Draft.SetPairs(FieldPath, text);
                break;
            case FieldKind.Numbers:
                Draft.SetNumbers(FieldPath, text.Split([',', ' '], trimmed));
                break;
            default:
                Draft.Set(FieldPath, text);
                break;
        }

        Draft.MarkTouched(FieldPath);
        lastDocumentText = ReadFromDraft();
        return Changed.InvokeAsync();
    }

    private string ReadFromDraft() =>
        Kind switch
        {
            FieldKind.Items or FieldKind.Numbers => string.Join(", ", Draft.GetItems(FieldPath)),
            FieldKind.Pairs => Draft.GetPairsAsText(FieldPath),
            _ => Draft.GetText(FieldPath),
        };
}
