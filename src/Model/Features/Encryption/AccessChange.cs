namespace Hhs.Model;

/// <summary>A change to the members, devices, invitation links or rights of an end-to-end encrypted object.</summary>
/// <remarks>Source: docs/protocol/private.md#payloads.</remarks>
internal closed record AccessChange
{
    /// <summary>Adds a member's device, which is described by its signed certificate (its card).</summary>
    public sealed record AddDevice(Card Card) : AccessChange;

    /// <summary>Disables an invitation link, so that nobody else can join through it.</summary>
    public sealed record Closes(string Link) : AccessChange;

    /// <summary>Gives a member a right, such as the right to write. This includes all lower rights, such as the right to read.</summary>
    public sealed record GrantRight(string Person, Right Right) : AccessChange;

    /// <summary>Adds a person who has no access yet, through an invitation link.</summary>
    public sealed record Joins(string Link, Card Card, string ByLink, Right Right) : AccessChange;

    /// <summary>Creates an invitation link, through which other people can join.</summary>
    public sealed record OpenLink(PublicKey Link, BoxKeys Boxes, Right Right, int Uses, string ByLink) : AccessChange
    {
        public string Id { get; } = Link.KeyId.ToString();
    }

    /// <summary>Revokes a device, so that it can no longer act for the member who owns it.</summary>
    public sealed record Strikes(DeviceRevocation Strike) : AccessChange;

    /// <summary>Removes a right from a member, such as the right to write. The member also loses all higher rights, such as the right to manage.</summary>
    public sealed record Takes(string Person, Right Right) : AccessChange;

    /// <summary>Cancels the changes that an earlier entry made to members' rights and to invitation links.</summary>
    public sealed record UndoEntry(ContentHash Entry) : AccessChange;

    /// <summary>Parses a change that a peer sent. Returns null if it is invalid.</summary>
    public static AccessChange? Read(Literal literal, bool isVerified) => literal is Literal.Map { Count: > 0 } map ? ReadMap(map, isVerified) : null;

    // The kind of change follows from the number of fields and the name of the first field.
    private static AccessChange? ReadMap(Literal.Map map, bool isVerified) => (map.Count, map.Entries[0].Key) switch
    {
        (1, "card") => Card.Read(map["card"], isVerified) is { } card ? new AddDevice(card) : null,
        (1, "close") => IdIn(map, "close") is { } id ? new Closes(id) : null,
        (1, "strike") => DeviceRevocation.Read(map["strike"], isVerified) is { } strike ? new Strikes(strike) : null,
        (2, "gives") => IdIn(map, "person") is { } id && RightIn(map, "gives") is { } right ? new GrantRight(id, right) : null,
        (2, "person") => IdIn(map, "person") is { } id && RightIn(map, "takes") is { } right ? new Takes(id, right) : null,
        (4, "byLink") => ReadJoin(map, isVerified),
        (1, "undo") => ContentHash.TryParse(map.Text("undo"), out var entry) ? new UndoEntry(entry) : null,
        (5, "boxes") => ReadOpenLink(map),
        _ => null,
    };

    private static Joins? ReadJoin(Literal.Map map, bool isVerified)
    {
        if (IdIn(map, "join") is not { } id) return null;
        if (Card.Read(map["card"], isVerified) is not { } card) return null;
        if (map.Text("byLink") is not { Length: <= SignatureUnitsMax } linkSignature) return null;
        if (RightIn(map, "right") is not { } right || right >= Right.Manage) return null;
        return new(id, card, linkSignature, right);
    }

    private static OpenLink? ReadOpenLink(Literal.Map map)
    {
        if (SignedStatement.ReadKey(map.Text("link")) is not { } link) return null;
        if (BoxKeys.Read(map.Text("boxes")) is not { } boxes) return null;
        if (RightIn(map, "right") is not { } right || right >= Right.Manage) return null;
        if (map["uses"] is not { } uses || !PayloadValue.TryReadInteger(uses, 1, UsesMax, out int count)) return null;
        if (map.Text("byLink") is not { Length: <= SignatureUnitsMax } linkSignature) return null;
        return new(link, boxes, right, count, linkSignature);
    }

    /// <summary>Returns the change in its payload format.</summary>
    public Literal.Map ToLiteral() => this switch
    {
        AddDevice(var card) => Literal.Map.Of(("card", card.Map)),
        Closes(var link) => Literal.Map.Of(("close", link)),
        GrantRight(var person, var right) => Literal.Map.Of(("person", person), ("gives", NameOf(right))),
        Joins(var link, var card, var linkSignature, var right) =>
            Literal.Map.Of(("join", link), ("card", card.Map), ("byLink", linkSignature), ("right", NameOf(right))),
        OpenLink opens =>
            Literal.Map.Of(("link", opens.Link.ToBase64()), ("boxes", opens.Boxes.ToString()), ("right", NameOf(opens.Right)), ("uses", opens.Uses),
            ("byLink", opens.ByLink)),
        Strikes(var strike) => Literal.Map.Of(("strike", strike.Map)),
        Takes(var person, var right) => Literal.Map.Of(("person", person), ("takes", NameOf(right))),
        UndoEntry(var entry) => Literal.Map.Of(("undo", entry.ToString())),
    };

    /// <summary>
    /// Returns the data that is signed with an invitation link's key when the link is created.
    /// The signature proves that the creator holds that key, so nobody can register somebody else's key as a link.
    /// </summary>
    public static Literal.Map OpeningStatement(ContentHash objectId, Right right, int uses) =>
        Literal.Map.Of(("object", objectId.ToString()), ("right", NameOf(right)), ("uses", uses));

    /// <summary>
    /// The context string for signing an <see cref="OpeningStatement"/> when an invitation link is created.
    /// It prevents the signature from being reused for another purpose.
    /// </summary>
    public const string OpeningProtocol = "hhs-actors/link/v1";

    /// <summary>
    /// Returns the data that a joining device signs with the key from its invitation link.
    /// The signature is valid only for that device, that object and those predecessor entries.
    /// </summary>
    public static Literal.Map JoinStatement(string device, ContentHash objectId, Position prevEntryHashes) =>
        Literal.Map.Of(("device", device), ("object", objectId.ToString()), ("prevEntryHashes", prevEntryHashes.ToLiteral()));

    /// <summary>
    /// The context string for signing a <see cref="JoinStatement"/> when a device joins through an invitation link.
    /// It prevents the signature from being reused for another purpose.
    /// </summary>
    public const string JoinProtocol = "hhs-actors/join/v1";

    /// <summary>The maximum number of times that one invitation link can be used to join.</summary>
    public const int UsesMax = 1_000;

    internal static string NameOf(Right right) => Names[(int)right - 1];

    private static string? IdIn(Literal.Map map, string field) => KeyId.TryParse(map.Text(field), out var id) ? id.ToString() : null;

    private static Right? RightIn(Literal.Map map, string field) => Array.IndexOf(Names, map.Text(field)) is >= 0 and var at ? (Right)(at + 1) : null;

    private const int SignatureUnitsMax = 88;
    private static readonly string[] Names = ["read", "write", "manage"];
}
