using System.Globalization;
using System.Text.RegularExpressions;
using Hhs.Actors.Settings;

namespace Hhs.Repository.Tests;

/// <summary>The systemd unit and the nginx section fit each other and the node's defaults.</summary>
public sealed class ServiceTests
{
    private static string Unit => Repository.Read("deploy/hhs.service");
    private static string Proxy => Repository.Read("deploy/nginx.conf");

    [Fact]
    [Refuses("deploy/nginx.conf", ":4001;", Instead = ":4000;")]
    public void The_nginx_configuration_forwards_to_the_address_on_which_the_service_listens() =>
        Assert.Equal(Find(Unit, @"--listen ws://(\S+)"), Find(Proxy, "proxy_pass http://(.+);"));

    [Fact]
    [Refuses("deploy/hhs.service", "StateDirectory=other", Instead = "StateDirectory=hhs")]
    public void The_services_data_folder_is_its_systemd_state_directory() =>
        Assert.Equal($"/var/lib/{Find(Unit, "StateDirectory=(.+)")}", Find(Unit, @"--data (\S+)"));

    [Fact]
    [Refuses("deploy/nginx.conf", "timeout 45s", Instead = "timeout 120s")]
    public void The_nginx_idle_timeout_is_longer_than_two_keep_alive_intervals()
    {
        var idle = TimeSpan.FromSeconds(int.Parse(Find(Proxy, @"proxy_read_timeout (\d+)s;"), CultureInfo.InvariantCulture));
        Assert.True(idle > 2 * new HhsSettings().Transport.KeepAlive);
    }

    private static string Find(string text, string pattern) => Assert.Single(Regex.Matches(text, pattern)).Groups[1].Value;
}
