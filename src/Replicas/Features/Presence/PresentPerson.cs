using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Somebody who has an object open now.</summary>
/// <param name="Session">32 hexadecimal digits, different for each page or handle.</param>
/// <param name="IsMe">Whether it is the handle that was asked.</param>
/// <param name="Value">What the person says. Nothing of it is checked, and it proves nothing.</param>
public sealed record PresentPerson(string Session, bool IsMe, Literal.Map Value)
{
    /// <summary>The field <c>name</c>; null if that is no text.</summary>
    public string? Name => Value.Text("name");
}
