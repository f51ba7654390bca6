using Microsoft.AspNetCore.WebUtilities;

namespace Dcron.Ui.Parts;

/// <summary>The URL's label filter, which restricts the jobs on every page. <c>ui.js</c> adds it to links, and an empty
/// value clears it.</summary>
internal static class LabelScope
{
    /// <summary>Null if no label is selected.</summary>
    public static JobLabel? GetSelectedLabel(this NavigationManager navigation) =>
        QueryHelpers.ParseQuery(new Uri(navigation.Uri).Query).TryGetValue("label", out var texts)
        && JobLabel.TryParse(texts[^1] ?? "", out var label)
            ? label
            : null;

    public static bool IsInScope(this NavigationManager navigation, JobReadModel jobs, JobId job) =>
        navigation.GetSelectedLabel() is not { } label
        || (jobs.Find(job) is { } view && label.IsSetOn(view.Definition));

    public static bool ChangesOnlyLabel(this NavigationManager navigation, string address)
    {
        var noLabel = new Dictionary<string, object?> { ["label"] = null };
        var target = navigation.ToAbsoluteUri(address).AbsoluteUri;
        return navigation.GetUriWithQueryParameters(target, noLabel) == navigation.GetUriWithQueryParameters(noLabel);
    }

    public static void NavigateInScope(
        this NavigationManager navigation,
        string address,
        NavigationOptions options = default
    ) =>
        navigation.NavigateTo(
            navigation.GetSelectedLabel() is { } label
                ? QueryHelpers.AddQueryString(address, "label", label.ToString())
                : address,
            options
        );
}
