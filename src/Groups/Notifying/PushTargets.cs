namespace Hhs.Groups;

/// <summary>A relay's push targets, which its diary keeps. The roster bounds their number, because each is a device that is in.</summary>
/// <remarks>A target has two notes, because its small state changes with each notification, and its subscription hardly ever.</remarks>
internal sealed class PushTargets
{
    private readonly Dictionary<KeyId, PushTarget> _byDevice = [];
    private readonly Diary _diary;
    private readonly GroupEnvironment _environment;

    /// <param name="diary">The relay's diary.</param>
    /// <param name="environment">The clocks.</param>
    /// <param name="quietTime">Bounds the stored quiet times, in case the clock was set back.</param>
    public PushTargets(Diary diary, GroupEnvironment environment, TimeSpan quietTime)
    {
        (_diary, _environment) = (diary, environment);
        foreach (var (device, state) in diary.All(Note.PushState)) Load(new(device), new(state), quietTime);
    }

    public IReadOnlyCollection<PushTarget> All => _byDevice.Values;

    public PushTarget? Find(KeyId device) => _byDevice.GetValueOrDefault(device);

    public PushTarget GetOrAdd(Reader device) => Find(device.Key) ?? (_byDevice[device.Key] = new(device.Key, device.Person));

    public void Remove(PushTarget target)
    {
        _byDevice.Remove(target.Device);
        _diary.Remove(Note.PushState, target.Device.Hash);
        _diary.Remove(Note.PushSubscription, target.Device.Hash);
    }

    public void SaveSubscription(PushTarget target)
    {
        if (target.Subscription is null) _diary.Remove(Note.PushSubscription, target.Device.Hash);
        else _diary.Put(Note.PushSubscription, target.Device.Hash, MessageCodec.Write(new FieldWriter(), target.Subscription).ToArray());
        SaveState(target);
    }

    /// <summary>A message that is on its way counts as due, so that a restart repeats it.</summary>
    public void SaveState(PushTarget target)
    {
        long quietUntil = _environment.Seconds() + (long)Math.Ceiling((target.QuietUntil - _environment.Elapsed()).TotalSeconds);
        var state = new FieldWriter().KeyId(target.Person).Flag(target.IsExpired).Flag(target.DueAt is not null || target.Post is not null);
        _diary.Put(Note.PushState, target.Device.Hash, state.Long(Math.Max(0, quietUntil)).ToArray());
    }

    private void Load(KeyId device, FieldReader state, TimeSpan quietTime)
    {
        var target = _byDevice[device] = new(device, state.KeyId()) { IsExpired = state.Flag() };
        bool isDue = state.Flag();
        double secondsLeft = Math.Clamp(state.Long() - _environment.Seconds(), 0, quietTime.TotalSeconds);
        target.QuietUntil = _environment.Elapsed() + TimeSpan.FromSeconds(secondsLeft);
        if (isDue) target.DueAt = target.QuietUntil;
        if (_diary.Find(Note.PushSubscription, device.Hash) is { } note) target.Subscription = MessageCodec.ReadSubscription(new(note));
    }
}
