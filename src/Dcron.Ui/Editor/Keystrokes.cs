namespace Dcron.Ui.Editor;

/// <summary>Reads keystrokes from the browser's input event, because MudTextField can lose input: a render just after
/// its debounce interval resets its text, treats the reset as an edit, and then raises no ValueChanged.</summary>
internal static class Keystrokes
{
    // Neither the receiver nor the delegate's target is a component, so keystrokes cause no render.
    public static EventCallback<ChangeEventArgs> CreateCallback(Action<string> type) =>
        new(receiver: null, (ChangeEventArgs input) => type(input.Value as string ?? ""));
}
