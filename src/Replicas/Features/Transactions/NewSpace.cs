using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Builds the create payload of a space that an app opens by its name.</summary>
internal static class NewSpace
{
    /// <summary>Returns the payload of a space with one creator. <paramref name="change"/> changes those default options.</summary>
    public static Literal.Map Create(string seed, PublicKey creator, Func<SpaceOptions, SpaceOptions>? change)
    {
        var defaults = new SpaceOptions { Seed = seed, Creators = [creator] };
        return SpacePayloads.Create(change is null ? defaults : change(defaults));
    }
}
