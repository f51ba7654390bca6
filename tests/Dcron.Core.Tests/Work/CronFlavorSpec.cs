using Dcron.Core.Work;

namespace Dcron.Core.Tests.Work;

public sealed class CronFlavorSpec
{
    [Theory]
    [InlineData("ID=debian", "debian")]
    [InlineData("ID_LIKE=debian\nID=ubuntu", "ubuntu")]
    [InlineData("ID=linuxmint\nID_LIKE=\"ubuntu debian\"", "ubuntu")]
    [InlineData("ID=raspbian\nID_LIKE=debian", "debian")]
    [InlineData("ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"", "cronie")]
    [InlineData("ID='opensuse-leap'\nID_LIKE='suse opensuse'", "suse")]
    [InlineData("VERSION_ID=ubuntu\nID=arch", "cronie")]
    [InlineData("", "debian")]
    public void Is_detected_from_os_release(string text, string flavor) =>
        Assert.Equal(flavor, CronFlavor.Detect(text).Name);
}
