using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>A decrypted write whose transaction is well formed.</summary>
internal sealed record OpenedWrite(ContentHash Id, PlainWrite Plain, Literal.Map Transaction)
{
    public KeyId Device => Plain.Device;

    public long Number => Plain.Number;

    /// <summary>The lowest format that has the transaction. In a chapter of a lower one, it counts as malformed.</summary>
    public int Format => GroupTransactions.FormatOf(Transaction);

    /// <summary>The time of the write's seal. Null while it is pending, and in format 1.</summary>
    public long? SealedAt { get; init; }

    /// <summary>Returns null if the entry does not open with the key, or its text is no transaction. Every reader then skips it.</summary>
    public static OpenedWrite? TryOpen(ContentHash group, GroupEntry entry, byte[] chapterKey) =>
        TransactionCipher.TryDecrypt(entry, chapterKey) is { } plain ? TryParse(group, plain) : null;

    public static OpenedWrite? TryParse(ContentHash group, PlainWrite plain)
    {
        if (!LiteralReader.TryRead(plain.Json.Span, out var literal, out _) || literal is not Literal.Map transaction) return null;
        return GroupItems.CheckForm(transaction) is null ? new(plain.IdIn(group), plain, transaction) : null;
    }

    /// <summary>Reads a write from the diary.</summary>
    public static OpenedWrite Read(ContentHash group, FieldReader reader) =>
        TryParse(group, PlainWrite.Read(reader.KeyId(), reader)) ?? throw new InvalidDataException("a stored write of a group is damaged");

    public FieldWriter Write(FieldWriter writer) => Plain.Write(writer.KeyId(Device));

    /// <summary>Returns the author as the rules see her at a roster seal, or null if she may not write.</summary>
    public RuleAuthor? AuthorAt(Roster roster, int seal) => roster.AuthorAt(Device, seal) is { } author ? author.Of(Id) with { Now = SealedAt } : null;

    /// <summary>Returns the write with its author's rights at a roster seal.</summary>
    public GroupWrite At(Roster roster, int seal, bool isOwn)
    {
        var author = AuthorAt(roster, seal);
        return new(Id, Device, Number, Transaction, author?.Person ?? (roster.FindReader(Device)?.Person ?? Device).ToString(), author, isOwn)
        {
            // Another device may have spelled its JSON differently.
            HasNoAttachments = !(isOwn ? ReferenceMarkers.MayContainReference(Plain.Json.Span) : ReferenceMarkers.MaySpellReference(Plain.Json.Span)),
        };
    }
}
