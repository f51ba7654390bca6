using MailKit.Net.Smtp;
using MimeKit;

namespace Dcron.Application.Alerts.Channels;

/// <summary>The recipients of one email, and the server's reply for each rejected one.</summary>
internal sealed class MailRecipients
{
    // Maps an address to its configured text, which is how a deferred recipient is reported.
    private readonly Dictionary<string, string> configuredTextByAddress = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<(string Address, bool IsPermanent, string Reply)> rejections = [];
    private int invalidAddressCount;

    public MailRecipients(IEnumerable<string> to)
    {
        foreach (var text in to)
        {
            if (MailSender.ParseMailbox(text) is not { } mailbox)
                invalidAddressCount++;
            else if (configuredTextByAddress.TryAdd(mailbox.Address, text))
                ValidAddresses.Add(mailbox);
        }
    }

    public List<MailboxAddress> ValidAddresses { get; } = [];

    public void MarkInvalid(MailboxAddress mailbox)
    {
        ValidAddresses.Remove(mailbox);
        invalidAddressCount++;
    }

    public void RecordRejection(MailboxAddress mailbox, SmtpStatusCode status, string text) =>
        rejections.Add((mailbox.Address, SmtpReplyRecorder.IsPermanentFailure(status), $"{(int)status} {text}"));

    public DeliveryResult CreateAcceptedReceipt()
    {
        var detail = string.Join(", ", DescribeProblems().Prepend("accepted by the mail server"));
        var deferred = rejections.Where(one => !one.IsPermanent).Select(one => configuredTextByAddress[one.Address]);
        return new(DeliveryState.Delivered, detail) { DeferredRecipients = [.. deferred] };
    }

    /// <summary>Creates the receipt for a message that no recipient accepted. The whole message is retried, unless
    /// every rejection is permanent.</summary>
    public DeliveryResult CreateAllRejectedReceipt() =>
        new(
            rejections.TrueForAll(refusal => refusal.IsPermanent) ? DeliveryState.Failed : DeliveryState.Sending,
            string.Join(", ", DescribeProblems())
        );

    // Permanent rejections come first: the text is truncated, and no retry reports them again.
    private IEnumerable<string> DescribeProblems()
    {
        if (invalidAddressCount > 0)
            yield return "skipped "
                + DisplayText.Pluralize(invalidAddressCount, "invalid address", "invalid addresses");
        foreach (var (address, isPermanent, reply) in rejections.OrderBy(refusal => !refusal.IsPermanent))
            yield return $"{(isPermanent ? "rejected" : "deferred")} for {address} ({reply})";
    }
}
