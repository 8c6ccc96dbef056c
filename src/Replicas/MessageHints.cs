namespace Hhs.Replicas;

/// <summary>
/// Advice in error messages, as constants that the command-line tool can search for.
/// The tool replaces each with advice that names one of its commands. Other apps show the text unchanged.
/// </summary>
internal static class MessageHints
{
    public const string WriteDownPhrase = "write that phrase down first";
    public const string ListDevices = "look it up in the list of your devices";
    public const string AddCard = "A manager can add the card of this device";
    public const string AskToAddNewCard = "Ask a manager to add the new card of this device";
    public const string ExpectedCard = "expected the card that the other user's device shows";
    public const string ExpectedKeyId = "expected 44 characters of Base64 before the '@'";
    public const string TypePhrase = "type it once on this device, as you would on a new one";
    public const string MoveToNewPhrase = "move your objects to a new recovery phrase";
    public const string OwnerRemovesDevice = "Its owner can remove it with the recovery phrase";
    public const string CreatePrivate = "Only a private object is encrypted";
    public const string NetworkAddress = "use an address of the network instead";

    /// <summary>Advice in an error message, which is followed by the id of the object to join.</summary>
    public const string JoinById = "If it is yours, join it by its id:";

    /// <summary>Advice in an error message, which is followed by the key id of the user to remove.</summary>
    public const string RemoveUser = "Remove this user there instead:";

    public const string OpenGroup = "Open its name with Groups.OpenAsync, or with hhs.group in a page";

    public const string UpgradeSpace =
        "an owner turns it into a group with Groups.UpgradeAsync, or hhs.upgrade in a page. Without an owner, copy it with Groups.CopyAsync, or hhs.copyGroup";

    public const string CopyGroup = "a manager calls Groups.CopyAsync, or hhs.copyGroup in a page";

    public const string KeepMetadata = "To store it unchanged, call AddWithMetadataAsync, or pass keepMetadata in a page";
}
