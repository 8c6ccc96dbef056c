using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Rewrites the advice in the library's error messages so that it names the matching <c>hhs</c> command.
/// The library itself names no commands, because apps show the same messages.
/// </summary>
internal static class CommandAdvice
{
    public static string AddTo(string message)
    {
        foreach (var (inApp, inShell) in Wordings) message = message.Replace(inApp, inShell, StringComparison.Ordinal);
        return message;
    }

    private static readonly (string InApp, string InShell)[] Wordings =
    [
        (MessageHints.WriteDownPhrase, "do that first, as with 'hhs id --words'"),
        (MessageHints.ListDevices, "'hhs device' lists them"),
        (MessageHints.AddCard, "A manager can add the card that 'hhs id --card' shows"),
        (MessageHints.AskToAddNewCard, "Ask a manager to add your new card, which 'hhs id --card' shows"),
        (MessageHints.ExpectedCard, "expected what 'hhs id --card' shows on that device"),
        (MessageHints.ExpectedKeyId, "expected 44 characters of Base64, as 'hhs id' shows them"),
        (MessageHints.TypePhrase, "type it once on this device, with 'hhs device add'"),
        (MessageHints.MoveToNewPhrase, "run 'hhs id --new-words --move'"),
        (MessageHints.OwnerRemovesDevice, "Its owner removes it with the recovery phrase, by 'hhs device remove'"),
        (MessageHints.CreatePrivate, "'hhs create ... --private' makes an encrypted one"),
        (MessageHints.NetworkAddress, "give --peer with an address of the network"),
        (MessageHints.JoinById, "If it is yours, fetch it with: hhs join"),
        (MessageHints.RemoveUser, "'hhs members OBJECT remove KEYID' removes this user there:"),
        (MessageHints.OpenGroup, "Run 'hhs sync' to follow it"),
        (MessageHints.KeepMetadata, "To store it unchanged, add --keep-metadata"),
        (MessageHints.UpgradeSpace,
            "an owner turns it into a group with 'hhs group upgrade NAME'. Without an owner, copy it with 'hhs group copy NAME NEW-NAME'"),
        (MessageHints.CopyGroup, "a manager runs 'hhs group copy'"),

        // The following messages come from the projects Model and Protocols. Those projects cannot use MessageHints, so their wording is repeated here.
        (", so the store is damaged", ": run 'hhs verify'"),
        ("relays no connections, since it is no relay", "relays no connections: only 'hhs relay' and 'hhs relay --blind' do"),
    ];
}
