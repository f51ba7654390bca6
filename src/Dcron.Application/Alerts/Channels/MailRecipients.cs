using MailKit.Net.Smtp;
using MimeKit;

namespace Dcron.Application.Alerts.Channels;

/// <summary>The recipients of one email, and the server's reply for each rejected one.</summary>
internal sealed class MailRecipients
{
    // Maps an address to its configured text, which is how a deferred recipient is reported.
    private readonly Dictionary<string, string> configured = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<(string Address, bool IsPermanent, string Reply)> refusals = [];
    private readonly int invalid;

    public MailRecipients(IEnumerable<string> to)
    {
        foreach (var text in to)
        {
            if (MailSender.ParseMailbox(text) is not { } mailbox)
                invalid++;
            else if (configured.TryAdd(mailbox.Address, text))
                Valid.Add(mailbox);
        }
    }

    public List<MailboxAddress> Valid { get; } = [];

    public void RecordRejection(MailboxAddress mailbox, SmtpStatusCode status, string text) =>
        refusals.Add((mailbox.Address, SmtpReplies.IsPermanent(status), $"{(int)status} {text}"));

    public Receipt AcceptedReceipt() =>
        new(DeliveryState.Delivered, string.Join(", ", Problems().Prepend("accepted by the mail server")))
        {
            Deferred =
            [
                .. refusals.Where(refusal => !refusal.IsPermanent).Select(refusal => configured[refusal.Address]),
            ],
        };

    /// <summary>No recipient got the message, so it can be retried as a whole.</summary>
    public Receipt NoneAcceptedReceipt() =>
        new(
            refusals.TrueForAll(refusal => refusal.IsPermanent) ? DeliveryState.Failed : DeliveryState.Sending,
            string.Join(", ", Problems())
        );

    // Permanent rejections come first: the text is truncated, and no retry reports them again.
    private IEnumerable<string> Problems() =>
        [
            .. invalid == 0
                ? []
                : new[] { "skipped " + DisplayText.Pluralize(invalid, "invalid address", "invalid addresses") },
            .. refusals
                .OrderBy(refusal => !refusal.IsPermanent)
                .Select(one => $"{(one.IsPermanent ? "rejected" : "deferred")} for {one.Address} ({one.Reply})"),
        ];
}
