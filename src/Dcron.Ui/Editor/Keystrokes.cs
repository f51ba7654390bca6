using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Editor;

/// <summary>
/// What the user types, from the browser's input event. MudTextField is no reliable source: a render just after its debounce interval
/// resets its text, which it reports like an edit, and it then raises no ValueChanged.
/// </summary>
internal static class Keystrokes
{
    // Neither the receiver nor the delegate's target is a component, so nothing renders for each letter.
    public static EventCallback<ChangeEventArgs> To(Action<string> type) =>
        new(receiver: null, (ChangeEventArgs input) => type(input.Value as string ?? ""));
}
