namespace Dcron.Core.Primitives;

/// <summary>Lines that Dcron adds to a run's output. The command did not write them, so they are never the cause of its
/// failure.</summary>
public static class OutputNotes
{
    public const string NotMailedPrefix = "[the output was not mailed: ";
    public const string MailPendingPrefix = "[the output may not have been mailed: ";
    public const string NotCopiedPrefix = "[not copied to ";
    public const string SecretNotMaskedPrefix = "[the secret '";
    public const string HistoryFullPrefix = "[output removed: the history reached ";
    public const string DeletedNote = "[output deleted]\n";
    public const string TruncatedPrefix = "[... ";

    private static readonly string[] Prefixes =
    [
        NotMailedPrefix,
        MailPendingPrefix,
        NotCopiedPrefix,
        SecretNotMaskedPrefix,
        HistoryFullPrefix,
        DeletedNote.TrimEnd(),
        TruncatedPrefix,
    ];

    public static bool IsNote(string line) =>
        Array.Exists(Prefixes, prefix => line.StartsWith(prefix, StringComparison.Ordinal));
}
