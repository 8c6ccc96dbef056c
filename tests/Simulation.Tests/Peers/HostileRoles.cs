using Hhs.Simulation.Tests.Peers.Roles;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>The hostile roles by name.</summary>
internal static class HostileRoles
{
    public static readonly IReadOnlyDictionary<string, Func<PeerWorld, string, int, Team, HostilePeer>> All = new SortedDictionary<string, Func<PeerWorld, string, int, Team, HostilePeer>>(StringComparer.Ordinal)
    {
        ["asker"] = (world, name, seed, team) => new Asker(world, name, seed, team),
        ["back-dater"] = (world, name, seed, team) => new BackDater(world, name, seed, team),
        ["bomber"] = (world, name, seed, team) => new Bomber(world, name, seed, team),
        ["canceller"] = (world, name, seed, team) => new Canceller(world, name, seed, team),
        ["creator"] = (world, name, seed, team) => new Creator(world, name, seed, team),
        ["crowd"] = (world, name, seed, team) => new Crowd(world, name, seed, team),
        ["double-sealer"] = (world, name, seed, team) => new DoubleSealer(world, name, seed, team),
        ["dredger"] = (world, name, seed, team) => new Dredger(world, name, seed, team),
        ["dripper"] = (world, name, seed, team) => new Dripper(world, name, seed, team),
        ["ex-manager"] = (world, name, seed, team) => new ExManager(world, name, seed, team),
        ["ex-member"] = (world, name, seed, team) => new ExMember(world, name, seed, team),
        ["false-giver"] = (world, name, seed, team) => new FalseGiver(world, name, seed, team),
        ["false-noter"] = (world, name, seed, team) => new FalseNoter(world, name, seed, team),
        ["flapper"] = (world, name, seed, team) => new Flapper(world, name, seed, team),
        ["forger"] = (world, name, seed, team) => new Forger(world, name, seed, team),
        ["garbler"] = (world, name, seed, team) => new Garbler(world, name, seed, team),
        ["glutton"] = (world, name, seed, team) => new Glutton(world, name, seed, team),
        ["grinder"] = (world, name, seed, team) => new Grinder(world, name, seed, team),
        ["handshake-liar"] = (world, name, seed, team) => new HandshakeLiar(world, name, seed, team),
        ["header-liar"] = (world, name, seed, team) => new HeaderLiar(world, name, seed, team),
        ["litterer"] = (world, name, seed, team) => new Litterer(world, name, seed, team),
        ["misspeller"] = (world, name, seed, team) => new Misspeller(world, name, seed, team),
        ["name-maker"] = (world, name, seed, team) => new NameMaker(world, name, seed, team),
        ["part-liar"] = (world, name, seed, team) => new PartLiar(world, name, seed, team),
        ["phrase-thief"] = (world, name, seed, team) => new PhraseThief(world, name, seed, team),
        ["piece-forger"] = (world, name, seed, team) => new PieceForger(world, name, seed, team),
        ["poisoner"] = (world, name, seed, team) => new Poisoner(world, name, seed, team),
        ["promiser"] = (world, name, seed, team) => new Promiser(world, name, seed, team),
        ["refuser"] = (world, name, seed, team) => new Refuser(world, name, seed, team),
        ["repeater"] = (world, name, seed, team) => new Repeater(world, name, seed, team),
        ["replayer"] = (world, name, seed, team) => new Replayer(world, name, seed, team),
        ["rewinder"] = (world, name, seed, team) => new Rewinder(world, name, seed, team),
        ["staller"] = (world, name, seed, team) => new Staller(world, name, seed, team),
        ["stranger"] = (world, name, seed, team) => new Stranger(world, name, seed, team),
        ["sweller"] = (world, name, seed, team) => new Sweller(world, name, seed, team),
        ["text-liar"] = (world, name, seed, team) => new TextLiar(world, name, seed, team),
        ["thief"] = (world, name, seed, team) => new Thief(world, name, seed, team),
        ["two-faced"] = (world, name, seed, team) => new TwoFaced(world, name, seed, team),
        ["widener"] = (world, name, seed, team) => new Widener(world, name, seed, team),
        ["withholder"] = (world, name, seed, team) => new Withholder(world, name, seed, team),
    };
}
