using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Editor;

/// <summary>How the text of a field stands for what a document has there.</summary>
public enum FieldKind
{
    Text,
    Number,

    /// <summary>Several texts, with commas between them.</summary>
    Items,

    /// <summary>Several numbers, with commas or spaces between them.</summary>
    Numbers,

    /// <summary>A map, one <c>name=value</c> on each line.</summary>
    Pairs,
}

/// <summary>A field of the document as a line (or some) to write in.</summary>
public sealed partial class DraftField
{
    // As typed. It gives way only when the document says something else than it did: else a comma or an '=' would vanish while one types.
    private string text = "";
    private string? written;

    // Typed, and not yet in the document.
    private string? pending;

    private readonly EventCallback<ChangeEventArgs> typing;

    public DraftField() => typing = Keystrokes.To(Type);

    [Parameter, EditorRequired]
    public JobDraft Draft { get; set; } = null!;

    /// <summary>Where it stands in the document, such as <c>retry.attempts</c>.</summary>
    [Parameter, EditorRequired]
    public string Path { get; set; } = "";

    [Parameter, EditorRequired]
    public string Label { get; set; } = "";

    [Parameter]
    public FieldKind Kind { get; set; }

    [Parameter]
    public string? Placeholder { get; set; }

    [Parameter]
    public string? Help { get; set; }

    /// <summary>What to know of what is written there, though it can be saved; null: nothing.</summary>
    [Parameter]
    public string? Warning { get; set; }

    [Parameter]
    public int Lines { get; set; } = 1;

    /// <summary>For programs to read: fixed letters, no spelling.</summary>
    [Parameter]
    public bool Code { get; set; }

    [Parameter]
    public bool Disabled { get; set; }

    /// <summary>The id of a list of what is commonly written here.</summary>
    [Parameter]
    public string? Choices { get; set; }

    /// <summary>Items or pairs that there are, to be suggested; the likeliest first.</summary>
    [Parameter]
    public IEnumerable<string> Known { get; set; } = [];

    [Parameter]
    public EventCallback Changed { get; set; }

    protected override void OnParametersSet()
    {
        var now = Read();
        if (now == written) return;
        text = written = now;
        pending = null;
        Draft.Typed(Path);
    }

    // The document follows when somebody pauses, or when it is asked to be complete before that.
    internal void Type(string typed)
    {
        pending = typed;
        Draft.Typing(Path, () => Write(typed));
    }

    private Task WritePendingAsync() => pending is null ? Task.CompletedTask : ChangeAsync(pending);

    private Task ChangeAsync(string? typed)
    {
        Write(typed);
        return Changed.InvokeAsync();
    }

    private void Write(string? typed)
    {
        Draft.Typed(Path);
        (text, pending) = (typed ?? "", null);
        switch (Kind)
        {
            case FieldKind.Number:
                Draft.SetNumber(Path, text.Trim());
                break;
            case FieldKind.Items:
                Draft.Set(Path, text.Split([',', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
                break;
            case FieldKind.Pairs:
                Draft.SetPairs(Path, text);
                break;
            case FieldKind.Numbers:
                Draft.SetNumbers(Path, text.Split([',', ' '], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
                break;
            default:
                Draft.Set(Path, text);
                break;
        }

        Draft.Begun(Path);
        written = Read();
    }

    private string Read() => Kind switch
    {
        FieldKind.Items or FieldKind.Numbers => string.Join(", ", Draft.Items(Path)),
        FieldKind.Pairs => Draft.PairText(Path),
        _ => Draft.Text(Path),
    };
}
