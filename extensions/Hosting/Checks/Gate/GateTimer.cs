using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A timer of the <see cref="WriteGate"/>. Arming it again before it fires does not postpone it.</summary>
internal sealed class GateTimer(ObjectTimer timer, TimeSpan delay, Action<ObjectEffect> carryOut)
{
    private bool _isArmed;

    public void Arm()
    {
        if (_isArmed) return;
        _isArmed = true;
        carryOut(new ObjectEffect.ArmTimer(timer, delay));
    }

    public void OnFired() => _isArmed = false;
}
