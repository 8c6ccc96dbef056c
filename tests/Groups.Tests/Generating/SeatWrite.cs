using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests;

/// <summary>Takes a seat in somebody's name, or with null frees it. The note tells writes apart, and a refusal quotes the holder's.</summary>
internal sealed record SeatWrite(string Seat, KeyId? By, string Note)
{
    public Literal.Map Transaction => By is { } person
        ? Transact([SpacePayloads.Condition("Seats", "absent", Seat + "/note")], GroupPayloads.Put(Seat, Literal.Map.Of(("by", person.ToString()), ("note", Note))))
        : Transact([], GroupPayloads.Delete(Seat));

    private static Literal.Map Transact(Literal[] require, Literal.Map operation) => SpacePayloads.Transact(require, [("Seats", operation)], isReviewed: true);
}
