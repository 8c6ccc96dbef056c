namespace Hhs.Actors.Node;

/// <summary>A person who has an object open now.</summary>
/// <param name="Session">The session id: 32 hexadecimal digits, different for each page or handle.</param>
/// <param name="IsMe">Whether the session belongs to the handle that you are watching through.</param>
/// <param name="Value">The fields that the person shares. They are neither validated nor authenticated.</param>
public sealed record PresentPerson(string Session, bool IsMe, Literal.Map Value)
{
    /// <summary>The field <c>name</c>; null if it is missing or not a string.</summary>
    public string? Name => Value.Text("name");
}
