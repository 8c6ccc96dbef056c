using Hhs.Actors;

namespace Hhs.Node.Output;

/// <summary>Adds <c>hhs</c> commands to the advice in library messages. The libraries name no commands, because apps show the same messages.</summary>
internal static class CommandAdvice
{
    public static string AddTo(string message)
    {
        foreach (var (inApp, inShell) in Wordings) message = message.Replace(inApp, inShell, StringComparison.Ordinal);
        return message;
    }

    private static readonly (string InApp, string InShell)[] Wordings =
    [
        (Advice.WriteDownPhrase, "do that first, as with 'hhs id --words'"),
        (Advice.ListDevices, "'hhs device' lists them"),
        (Advice.AddCard, "A manager can add the card that 'hhs id --card' shows"),
        (Advice.AskToAddNewCard, "Ask a manager to add your new card, which 'hhs id --card' shows"),
        (Advice.ExpectedCard, "expected what 'hhs id --card' shows on that device"),
        (Advice.ExpectedKeyId, "expected 44 characters of Base64, as 'hhs id' shows them"),
        (Advice.TypePhrase, "type it once on this device, with 'hhs device add'"),
        (Advice.MoveToNewPhrase, "run 'hhs id --new-words --move'"),
        (Advice.OwnerRemovesDevice, "Its owner removes it with the recovery phrase, by 'hhs device remove'"),
        (Advice.CreatePrivate, "'hhs create ... --private' makes an encrypted one"),
        (Advice.NetworkAddress, "give --peer with an address of the network"),
        (Advice.JoinById, "If it is yours, fetch it with: hhs join"),
        (Advice.RemoveUser, "'hhs members OBJECT remove KEYID' removes this user there:"),

        // These texts are repeated as literals, because the projects Model and Protocols cannot refer to the Advice class.
        (", so the store is damaged", ": run 'hhs verify'"),
        ("relays no connections, since it is no relay", "relays no connections: only 'hhs relay' and 'hhs relay --blind' do"),
    ];
}
