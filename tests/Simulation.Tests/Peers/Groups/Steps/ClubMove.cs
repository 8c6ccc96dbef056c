using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>The step in which the founder makes a new relay the sealer. The old relay may be lost for good, or go on sealing for a while.</summary>
internal sealed class ClubMove(Club club, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (step != Move) return false;
        new ClubWrites(club, random).Run(ClubWrites.Write);
        club.After(random.NextDouble() / 5, TakeOver);
        return true;
    }

    private void TakeOver()
    {
        if (random.Next(2) == 0) club.Relay.Lose();
        var relay = club.MoveToNewRelay();
        foreach (var device in club.Devices) club.After(random.NextDouble() * 3, () => device.Peer.Dial(relay.Peer));
        new ClubFaults(club, random).MayInterrupt(club.Founder);
        Call(new($"{relay.Key}") { By = club.Founder.Person });
    }

    private void Call(GroupMessages.TakeOver command)
    {
        new MemberCall(club, club.Founder, "moves to another relay", command) { OnRefused = OnRefused }.Start();

        void OnRefused(string why)
        {
            if (why.Contains("try again in a minute", StringComparison.Ordinal)) club.After(61, () => Call(command));
        }
    }

    public const string Move = "move-to-relay";
}
