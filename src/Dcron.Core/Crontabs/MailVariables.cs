using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Interprets the values of <c>MAILTO</c> and <c>MAILFROM</c>.</summary>
public static partial class MailVariables
{
    /// <summary>Replaces <c>$NAME</c> and <c>${NAME}</c> if the flavor does. cronie takes the values from the daemon's
    /// environment, where <c>USER</c> is root. Others are empty, because the node's environment has secrets.</summary>
    public static string Expand(string value, CronFlavor flavor) =>
        flavor.ExpandsMailVariables
            ? ReferencePattern().Replace(value, reference => reference.Groups["name"].Value == "USER" ? "root" : "")
            : value;

    internal static bool IsAddress(string value, CronFlavor flavor) =>
        CrontabLineEnvironment.IsMailAddress(Expand(value, flavor));

    [GeneratedRegex(
        @"\$((?<name>[A-Za-z_]\w*)|\{(?<name>[A-Za-z_]\w*)\})",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex ReferencePattern();
}
