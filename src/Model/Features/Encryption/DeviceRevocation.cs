namespace Hhs.Model;

/// <summary>A person's signed statement that a device is no longer theirs, also called a strike. It is permanent, and valid in every object.</summary>
internal sealed class DeviceRevocation
{
    private DeviceRevocation(Literal.Map map, PublicKey person, string device) => (Map, Person, Device) = (map, person, device);

    public Literal.Map Map { get; }

    public PublicKey Person { get; }

    /// <summary>The device's key id.</summary>
    public string Device { get; }

    public static DeviceRevocation Create(MemberSecret person, string device)
    {
        var statement = Literal.Map.Of(("device", device), ("person", person.Signing.PublicKey.ToBase64()));
        return new(statement.With("byPerson", SignedStatement.Sign(statement, Protocol, person.Signing)), person.Signing.PublicKey, device);
    }

    /// <inheritdoc cref="Card.Read"/>
    public static DeviceRevocation? Read(Literal? literal, bool isVerified = false)
    {
        if (literal is not Literal.Map { Count: 3 } map || SignedStatement.ReadKey(map.Text("person")) is not { } person
            || !KeyId.TryParse(map.Text("device"), out var device)) return null;
        return isVerified || SignedStatement.IsSigned(map.Without("byPerson"), Protocol, map.Text("byPerson"), person)
            ? new(map, person, device.ToString())
            : null;
    }

    private const string Protocol = "hhs-actors/strike/v1";
}
