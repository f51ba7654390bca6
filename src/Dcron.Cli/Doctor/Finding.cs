namespace Dcron.Cli.Doctor;

/// <summary>What one look has found.</summary>
/// <param name="Check">What was looked at, in a word.</param>
/// <param name="Status"><c>ok</c>, <c>warning</c> or <c>fail</c>.</param>
/// <param name="Remedy">What to do; empty where nothing needs doing, or where the finding says it.</param>
internal sealed record Finding(string Check, string Status, string What, string Remedy)
{
    public const string Good = "ok";
    public const string Fail = "fail";

    /// <summary>It recommends a setting, and says nothing about health: a node with default settings gets it.</summary>
    public bool IsAdvice { get; init; }

    /// <summary>The finding and its remedy as one text.</summary>
    public string Text => Remedy.Length > 0 ? $"{What.TrimEnd('.')}. {Remedy}" : What;

    public static Finding Fine(string check, string what) => new(check, Good, what, "");

    public static Finding Doubtful(string check, string what, string remedy) => new(check, "warning", what, remedy);

    public static Finding Bad(string check, string what, string remedy) => new(check, Fail, what, remedy);
}
