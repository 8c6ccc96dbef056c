namespace Hhs.Groups;

/// <summary>A request that takes something away. It names no seal and never gets stale, so a lost one can be sealed again.</summary>
internal abstract record Removal(EntryKind Kind) : EntryBody(Kind)
{
    /// <summary>Lowers a person's right, or removes her.</summary>
    /// <param name="Person">The person.</param>
    /// <param name="Since">The request that last admitted her or, for a demotion, last raised her. So a late removal spares a later decision.</param>
    /// <param name="Right">Her new right.</param>
    public sealed record Item(KeyId Person, ContentHash Since, Right Right);

    /// <summary>Applies those of its items that count.</summary>
    public sealed record Take(Item[] Items) : Removal(EntryKind.Take)
    {
        public static Take Read(FieldReader reader)
        {
            var items = reader.List(1, GroupLimits.ListMax, "the number of people in one removal", ReadItem);
            reader.Require(items.DistinctBy(item => item.Person).Count() == items.Length, "a removal names a person twice");
            return new(items);

            Item ReadItem() => new(reader.KeyId(), reader.Hash(), Rights.Read(reader, Right.None, Right.Manage));
        }

        public override void Write(FieldWriter writer) => writer.List(Items, item => writer.KeyId(item.Person).Hash(item.Since).Byte((int)item.Right));
    }

    /// <summary>Puts a person's device out for ever. It is a <see cref="DeviceRevocation"/> in binary form.</summary>
    public sealed record Strike(PublicKey Person, KeyId Device, ReadOnlyMemory<byte> ByPerson) : Removal(EntryKind.Strike)
    {
        public static Strike Of(DeviceRevocation revocation) =>
            new(revocation.Person, KeyId.Parse(revocation.Device), Convert.FromBase64String(revocation.Map.Text("byPerson")!));

        public static Strike Read(FieldReader reader)
        {
            var strike = new Strike(reader.Key(), reader.KeyId(), reader.Fixed(SignatureCheck.Bytes));
            reader.Require(strike.Person.KeyId != strike.Device, "a strike's person and device are the same key");
            return strike;
        }

        public override void Write(FieldWriter writer) => writer.Key(Person).KeyId(Device).Fixed(ByPerson.Span);

        public override IEnumerable<SignatureCheck> InnerSignatures(ContentHash group, KeyId author)
        {
            var statement = Literal.Map.Of(("device", Device.ToString()), ("person", Person.ToBase64()), ("protocol", "hhs-actors/strike/v1"));
            return [new(Person, CanonicalJson.Write(statement), ByPerson)];
        }
    }

    /// <summary>Closes an open link.</summary>
    public sealed record Close(KeyId Link) : Removal(EntryKind.Close)
    {
        public static Close Read(FieldReader reader) => new(reader.KeyId());

        public override void Write(FieldWriter writer) => writer.KeyId(Link);
    }
}
