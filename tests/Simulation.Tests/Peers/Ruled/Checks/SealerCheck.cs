namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Checks that an honest device seals only while it is appointed, and that its seals and appointments follow all its earlier ones.</summary>
/// <remarks>
/// The exemption is a seal that the device has lost in a restore, and has not got back.
/// An automatic seal needs a sync first, so there the exemption also needs another peer that lacked the lost seal.
/// </remarks>
internal sealed class SealerCheck(Town town)
{
    private readonly List<(TownEntry Seal, TownPeer Device)> _written = [];
    private readonly HashSet<TownEntry> _lost = [], _lostAndRare = [];

    public void Look(TownPeer device, HashSet<TownEntry> version)
    {
        var seals = version.Where(entry => entry.Action == "seal" && town.Entries.OriginOf(entry.Hash) == device && !_written.Contains((entry, device)));
        foreach (var seal in seals.OrderBy(seal => seal.Number).ToArray())
        {
            Check(seal, device);
            _written.Add((seal, device));
        }
    }

    /// <summary>Call it after any peer was restored.</summary>
    public void OnRestored()
    {
        foreach (var (seal, device) in _written.Where(written => !written.Device.Stored.Contains(written.Seal.Hash)))
        {
            _lost.Add(seal);
            if (town.Peers.Any(peer => peer != device && !peer.Stored.Contains(seal.Hash))) _lostAndRare.Add(seal);
        }
    }

    private void Check(TownEntry seal, TownPeer device)
    {
        bool isAppointment = town.Seals.IsAppointment(seal);
        town.Counters.Add(isAppointment ? "appointments" : "automatic seals");
        if (!isAppointment && !town.Seals.IsBySealer(seal)) town.Fail("sealer", $"{device.Name} has written {seal}, but is not the sealer");
        foreach (var (earlier, _) in _written.Where(written => written.Device == device && !seal.History.Contains(written.Seal)))
        {
            bool isExempt = (isAppointment ? _lost : _lostAndRare).Contains(earlier) && !town.Entries.Rights.IsBefore(earlier.Number, seal.Number);
            if (isExempt) town.Counters.Add("exempt seals: an earlier one was lost in a restore");
            else town.Fail("sealer", $"{device.Name} has written {(isAppointment ? "the appointment " : "")}{seal}, which does not follow its own {earlier}");
        }
    }
}
